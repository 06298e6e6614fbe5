# shellcheck shell=bash
# ./dev package deb: builds the Debian package from deploy/packaging/deb/.

run_cpack deb "$deb"
