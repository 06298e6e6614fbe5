# shellcheck shell=bash
# ./dev package tarball: see packaging/tarball/.

run_cpack tarball "$tarball"
