# shellcheck shell=bash
# ./dev check sim [cluster|raft] [SEEDS]: runs the cluster simulator (default: 300 seeds), then the
# Raft simulator (default: 10000 seeds) and its mutation tests. Both start at the seed CAUCUS_SEED
# (default: 1). Source lib.sh and build.sh first.

simulator=both
case "${1:-}" in cluster | raft) simulator="$1" && shift ;; esac
[ $# -le 1 ] || fail "usage: ./dev check sim [cluster|raft] [SEEDS]"
first="${CAUCUS_SEED:-1}"
[[ "${1:-1}" =~ ^[1-9][0-9]{0,8}$ ]] || fail "the number of seeds must be a positive integer, not '$1'"
[[ "$first" =~ ^[1-9][0-9]{0,17}$ ]] || fail "CAUCUS_SEED='$first' is not a seed; use a positive integer"

if [ "$simulator" != raft ]; then
  seeds="${1:-300}"
  targets=(caucus_simulator)
  build_preset quick
  say "cluster simulator: $seeds seeds, starting at $first"
  "$root/build/quick/caucus_simulator" run "$seeds" "$first" \
    || fail "the simulation failed; see above for how to replay a seed"
  "$root/build/quick/caucus_simulator" compare $((1 + seeds / 100)) "$first" \
    || fail "a seed does not replay exactly"
fi
[ "$simulator" != cluster ] || exit 0

seeds="${1:-10000}"
# shellcheck disable=SC2034 # read by build_preset
targets=(raft_simulator mutants_test)
build_preset release
say "Raft simulator: $seeds seeds, starting at $first"
SECONDS=0
"$root/build/release/raft_simulator" "$seeds" "$first" || fail "the simulation failed; see above for how to reproduce it"
say "Raft simulator: $seeds seeds passed in ${SECONDS}s"
[ "$seeds" -gt 1 ] || exit 0 # skip the mutation tests when reproducing a single seed
say "mutation tests: every injected bug must be detected"
"$root/build/release/mutants_test" --no-skip \
  || fail "an injected bug went undetected; see above"
