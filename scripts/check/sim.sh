# shellcheck shell=bash
# ./dev check sim [SEEDS]: runs all scenarios of the replication simulator with SEEDS seeds
# (default: 10000), starting at CAUCUS_SEED (default: 1). Then runs the mutation tests. Source
# lib.sh and build.sh first.

[ $# -le 1 ] || fail "usage: ./dev check sim [SEEDS]"
seeds="${1:-10000}"
first="${CAUCUS_SEED:-1}"
[[ "$seeds" =~ ^[1-9][0-9]{0,8}$ ]] || fail "the number of seeds must be a positive integer, not '$seeds'"
[[ "$first" =~ ^[1-9][0-9]{0,17}$ ]] || fail "CAUCUS_SEED='$first' is not a seed; use a positive integer"

# shellcheck disable=SC2034 # read by build_preset
targets=(caucus_sim mutants_test)
build_preset release
say "simulation: $seeds seeds, starting at $first"
SECONDS=0
"$root/build/release/caucus_sim" "$seeds" "$first" || fail "the simulation failed; see above for how to reproduce it"
say "simulation: $seeds seeds passed in ${SECONDS}s"
[ "$seeds" -gt 1 ] || exit 0 # skip the mutation tests when reproducing a single seed
say "mutation tests: every injected bug must be detected"
"$root/build/release/mutants_test" --no-skip \
  || fail "an injected bug went undetected; see above"
