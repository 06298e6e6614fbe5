# shellcheck shell=bash
# ./dev test: builds and runs the tests, and prints the totals as "N passed, N failed". ctest runs
# the unit tests, and scripts/process_tests.sh the process and browser tests.

passed=0
failed=0

# Adds the test counts in LOG to the totals. A non-zero EXIT_CODE counts as at least one failure.
# Usage: add_counts EXIT_CODE FORMAT LOG
add_counts() {
  local code="$1" p f
  read -r p f < <(python3 "$root/scripts/count_tests.py" "$2" "$3")
  [ "$code" = 0 ] || [ "$f" != 0 ] || f=1
  passed=$((passed + p))
  failed=$((failed + f))
}

run_unit() {
  local code=0 log="$root/build/$preset/Testing/Temporary/LastTest.log"
  say "unit tests"
  rm -f "$log"
  ctest --test-dir "$root/build/$preset" -L unit --progress \
    --output-on-failure --no-tests=error --parallel "$(nproc)" || code=$?
  add_counts "$code" ctest "$log"
  echo "full log: $(path_on_host "$log")"
  echo "unit tests: $passed passed, $failed failed"
}

# Usage: run_node_tests KIND[/NAME]...
run_node_tests() {
  local code=0 log="$root/build/$preset/node_tests.log"
  say "$* tests"
  rm -f "$log"
  TEST_LOG="$log" "$root/scripts/process_tests.sh" "$root/build/$preset/caucusd" "$@" || code=$?
  add_counts "$code" node "$log"
}

preset=quick
case "${1:-}" in
  --sanitize) preset=dev && shift ;;
  --plain) preset=plain && shift ;;
esac
[ $# -gt 0 ] || set -- unit process browser
with_unit=
node_tests=()
words=()
for choice in "$@"; do
  # tests/process/messages/talk_test.mjs becomes process/messages/talk.
  if [[ -f "$choice" && "$choice" == *_test.mjs ]]; then
    choice="$(cd "$(dirname "$choice")" && pwd -P)/${choice##*/}"
    choice="${choice#"$(cd "$root" && pwd -P)"/tests/}"
    choice="${choice%_test.mjs}"
  elif [[ "$choice" == */* ]]; then
    fail "there is no test file '$choice'; name one such as tests/process/messages/talk_test.mjs"
  fi
  case "${choice%%/*}" in
    unit) with_unit=1 ;;
    process) node_tests+=("$choice") words+=(node redis servers) ;;
    browser) node_tests+=("$choice") words+=(node browser redis) ;;
    *) fail "unknown kind of test '$choice'; use unit, process, browser or a file, and put --sanitize or --plain first" ;;
  esac
done
targets=()
[ -z "$with_unit" ] || targets+=(unit_tests)
[ ${#node_tests[@]} = 0 ] || targets+=(caucusd caucusd-older caucus caucus-redis)
build_preset "$preset" ${words[@]+"${words[@]}"}
[ -z "$with_unit" ] || run_unit
[ ${#node_tests[@]} = 0 ] || run_node_tests "${node_tests[@]}"
echo "$passed passed, $failed failed"
[ "$passed" -gt 0 ] && [ "$failed" = 0 ]
