# shellcheck shell=bash
# ./dev package deb: see packaging/deb/.

run_cpack deb "$deb"
