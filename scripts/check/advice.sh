# shellcheck shell=bash
# ./dev check advice [ROUNDS]: strikes clusters with one or two faults, and follows the advice of
# `caucus admin status` (default: 100 rounds). Starts at the seed CAUCUS_SEED (default: 1). Set
# CAUCUSD to use a prebuilt binary. Source lib.sh first.

[ $# -le 1 ] || fail "usage: ./dev check advice [ROUNDS]"
[[ "${1:-1}" =~ ^[1-9][0-9]{0,8}$ ]] || fail "the number of rounds must be a positive integer, not '$1'"
. "$root/scripts/deps/node.sh"
"$root/scripts/deps/install.sh" node
[ -n "${CAUCUSD:-}" ] || "$root/dev" build
use_node
install_npm_packages "$root/tests/process"
# A round mostly waits for timers, so each core gets several.
CAUCUSD="${CAUCUSD:-$root/build/release/caucusd}" CAUCUS_TEST_SEED="${CAUCUS_SEED:-1}" \
  CAUCUS_TEST_ADVICE_ROUNDS="${1:-100}" CAUCUS_TEST_ADVICE_JOBS="${CAUCUS_TEST_ADVICE_JOBS:-$((3 * $(nproc)))}" \
  node --test-reporter=spec "$root/tests/process/cluster/advice_test.mjs"
