# shellcheck shell=bash
# ./dev check monitoring: tests the metrics and deploy/ with a real Prometheus. Set CAUCUSD to use a
# prebuilt binary. Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check monitoring"
. "$root/scripts/deps/node.sh"
. "$root/scripts/deps/packages.sh"
. "$root/scripts/deps/servers.sh"
[ -n "${CAUCUSD:-}" ] || "$root/dev" build
mkdir -p "$caucus_cache/tmp"
# On Debian 12, the prometheus package also contains promtool.
for program in prometheus promtool; do
  PATH="$PATH:$caucus_cache/$program/usr/bin"
  command -v "$program" >/dev/null || unpack_server "$program"
done
use_node
install_npm_packages "$root/tests/process"
CAUCUSD="${CAUCUSD:-$root/build/release/caucusd}" \
  node --test-reporter=spec "$root/tests/process/operating/monitoring.mjs"
