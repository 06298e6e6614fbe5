# shellcheck shell=bash
# ./dev package deb: builds the Debian package from deploy/packaging/deb/.

rm -f "$packages"/caucus_*.deb{,.cdx.json} # install.sh needs exactly one
run_cpack deb "$deb" "$deb.cdx.json"
cp "$root/deploy/install.sh" "$packages/"
