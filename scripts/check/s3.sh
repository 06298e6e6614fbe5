# shellcheck shell=bash
# ./dev check s3: tests uploads and backups against real S3 servers. Set CAUCUSD to use a prebuilt
# binary. Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check s3"
. "$root/scripts/deps/garage.sh"
. "$root/scripts/deps/minio.sh"
. "$root/scripts/deps/node.sh"
"$root/scripts/deps/install.sh" node
use_garage
use_minio
[ -n "${CAUCUSD:-}" ] || "$root/dev" build
use_node
install_npm_packages "$root/tests/process"
CAUCUSD="${CAUCUSD:-$root/build/release/caucusd}" \
  node --test-reporter=spec "$root/tests/process/files/s3.mjs"
