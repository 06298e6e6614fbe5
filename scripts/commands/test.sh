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

run_unit_tests() {
  local code=0 log="$root/build/$preset/Testing/Temporary/LastTest.log"
  say "unit tests"
  rm -f "$log"
  ctest --test-dir "$root/build/$preset" -L "$unit_label" --progress \
    --output-on-failure --no-tests=error --parallel "$(nproc)" || code=$?
  add_counts "$code" ctest "$log"
  echo "full log: $(path_on_host "$log")"
}

run_node_tests() {
  local code=0 log="$root/build/$preset/node_tests.log"
  # CI runs the core tests and then the rest, and keeps both logs.
  [ "${node_tests[*]}" != rest ] || log="${log%.log}_rest.log"
  say "process and browser tests: ${node_tests[*]}"
  rm -f "$log"
  TEST_LOG="$log" "$root/scripts/process_tests.sh" "$root/build/$preset/caucusd" "${node_tests[@]}" || code=$?
  add_counts "$code" node "$log"
}

# Process tests often wait, so the unit tests compile meanwhile. The compiler has the lowest
# priority, because some tests assert on timing. The pipe holds its output until they have ended.
run_node_tests_while_compiling() {
  exec 5< <(
    renice -n 19 -p "$BASHPID" >/dev/null || true
    compile "$preset" "${unit_label}_tests" 2>&1
  )
  local compiler=$!
  run_node_tests 5<&-
  cat <&5
  wait "$compiler" || failed=$((failed + 1)) unit_label=
}

# Prints the path of a test file relative to tests/. Usage: path_in_tests FILE
path_in_tests() {
  local path tests
  tests="$(cd "$root/tests" && pwd -P)"
  [ -e "$1" ] || fail "the test file '$1' does not exist"
  path="$(cd "$(dirname "$1")" && pwd -P)/${1##*/}"
  case "$path" in
    "$tests"/*_test.cpp | "$tests"/*_test.mjs) echo "${path#"$tests"/}" ;;
    *) fail "'$1' is not a test file; name one such as tests/actors/presence/presence_test.cpp or tests/process/messages/talk_test.mjs" ;;
  esac
}

preset=quick
unit_label=    # the ctest label: `unit` for all unit tests, or `selected` for those in `unit_files`
unit_files=()
node_tests=()  # the arguments of process_tests.sh
dependencies=() # the arguments of install.sh

# Usage: select_tests ARGUMENT...
select_tests() {
  local choice
  for choice in "$@"; do
    [[ "$choice" != *[/.]* ]] || choice="$(path_in_tests "$choice")"
    case "$choice" in
      --sanitize) preset=dev ;;
      --plain) preset=plain ;;
      -h | --help) usage && exit ;;
      -*) fail "unknown option '$choice'; use --sanitize or --plain" ;;
      all) select_tests unit process browser ;;
      unit) unit_label=unit ;;
      *.cpp) unit_label="${unit_label:-selected}" unit_files+=("tests/$choice") ;;
      core | rest) node_tests+=("$choice") dependencies+=(node redis servers browser) ;;
      process | process/*) node_tests+=("${choice%_test.mjs}") dependencies+=(node redis servers) ;;
      browser | browser/*) node_tests+=("${choice%_test.mjs}") dependencies+=(node redis browser) ;;
      *) fail "unknown tests '$choice'; use all, unit, core, rest, process, browser or a test file" ;;
    esac
  done
}

select_tests "$@"
[ -n "$unit_label" ] || [ ${#node_tests[@]} != 0 ] || select_tests unit core
install_dependencies "$preset" ${dependencies[@]+"${dependencies[@]}"}
[ "$unit_label" != selected ] || save_build_list "$preset" selected_tests "${unit_files[@]}"
if [[ " $* " == *" all "* ]]; then
  # Build as CI does: two files' local names conflict only if both are in their unity group.
  save_build_list "$preset" edited_sources
else
  record_edited_sources "$preset"
fi
configure_preset "$preset"

if [ ${#node_tests[@]} = 0 ]; then
  compile "$preset" "${unit_label}_tests"
else
  compile "$preset" caucusd caucusd-older caucus caucus-redis
  if [ -n "$unit_label" ]; then run_node_tests_while_compiling; else run_node_tests; fi
fi
[ -z "$unit_label" ] || run_unit_tests
if [ "${node_tests[*]}" = core ]; then
  echo "Left out: these process and browser test files. ./dev test rest runs them, and ./dev test all runs everything."
  "$root/scripts/process_tests.sh" --list rest | cut -d/ -f2,3 | sort | uniq -c \
    | awk '{ printf "%5d %-20s%s", $1, $2, (NR % 4 ? "" : "\n") } END { if (NR % 4) print "" }'
fi
echo "$passed passed, $failed failed"
[ "$passed" -gt 0 ] && [ "$failed" = 0 ]
