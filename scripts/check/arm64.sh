# shellcheck shell=bash
# ./dev check arm64: cross-compiles for arm64. Under qemu, runs the unit tests and a node in a
# cluster with x86-64 nodes. Set CAUCUSD to use a prebuilt x86-64 binary. qemu keeps the host's
# memory ordering, so it cannot reveal bugs caused by arm64's weaker memory model.

[ $# = 0 ] || fail "usage: ./dev check arm64"
[ "$(uname -m)" = x86_64 ] || fail "./dev check arm64 needs an x86-64 machine; on arm64, run ./dev test"
. "$root/scripts/deps/node.sh"
# shellcheck disable=SC2034 # build_preset reads it
targets=(caucusd caucus unit_tests)
build_preset arm64 node
[ -n "${CAUCUSD:-}" ] || "$root/dev" build quick caucusd

say "testing a mixed arm64 and x86-64 cluster"
use_node
install_npm_packages "$root/tests/process"
CAUCUSD="${CAUCUSD:-$root/build/quick/caucusd}" CAUCUSD_ARM64="$root/build/arm64/caucusd" \
  QEMU_LD_PREFIX="$root/build/arm64/sysroot" \
  node --test-reporter=spec "$root/tests/process/cluster/two_architectures.mjs"
say "unit tests under qemu"
ctest --test-dir "$root/build/arm64" -L unit --output-on-failure --no-tests=error \
  --parallel "$(nproc)" || fail "tests of the arm64 build failed; see above"
