# shellcheck shell=bash
# ./dev package tarball: builds the release tarball from deploy/packaging/tarball/.

gzipped="$work/$(basename "$tarball" .xz).gz"
run_cpack tarball "$gzipped" "$tarball.cdx.json"
# Recompress, because CPack cannot set the xz level. Level 8 deduplicates the code that both
# binaries share.
gzip -dc "$gzipped" | xz -8 -T1 >"$tarball"
