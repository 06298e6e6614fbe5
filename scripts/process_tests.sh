#!/usr/bin/env bash
# Runs the tests that need a real caucusd: tests/process, and tests/browser with
# Chromium. Shows the progress and the failures. The last line has the numbers of
# passed and failed tests.
#
# Usage: process_tests.sh [CAUCUSD] [KIND[/FOLDER[/NAME]]]...
# KIND is process or browser. process/messages/talk is talk_test.mjs alone.
# CAUCUSD is the path of the program; it can also be an environment variable.
# All output goes to the file TEST_LOG, or else to a new temporary file.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/deps/node.sh"

# The first fills the cache of compiled schemas for all others. The rest take
# longest, so they start early and no core is idle at the end.
first=(process/protocol/contract browser/page/{chat,groups,changes} process/'*'/{partition,healing,grow,copy}
  process/'*'/{failover,drain,backup,purge,stuck_readers,feed_cluster,presence}
  process/'*'/{bystander,reconnect,entry_points,settings}
  browser/page/{page_written,own_account,page,friends})

# Prints the chosen test files, in the order in which they start.
# Usage: test_files KIND[/FOLDER[/NAME]]...
test_files() {
  local name IFS='|'
  for name in "${first[@]}" {process,browser}/'*/*'; do
    compgen -G "$root/tests/${name}_test.mjs" | sort
  done | awk '!seen[$0]++' | grep -E "/tests/($*)(/.*)?_test\.mjs\$"
}

# Runs one file, logs its times and its report, and prints "EXIT_CODE FILE". The
# time limit only ends what hangs: a slow machine must stay far below it.
run_file() {
  local report code=0 wrap=() TIMEFORMAT="--- ${1#"$root"/}: %0Rs, CPU %1Us user, %1Ss system"
  cd "$(dirname "$1")"
  # Chromium aborts all requests when an interface of the machine changes. So a
  # test that creates interfaces gets a network of its own.
  if grep -q lib/faults/network.mjs "$1" && unshare --net true 2>/dev/null; then
    wrap=(unshare --net sh -c 'ip link set lo up && exec "$@"' sh)
  fi
  # `node --test` would start a second process, and extra certificates would
  # double the time that each needs to start.
  # Few tests run long enough to gain from optimised WebAssembly (in `fetch`).
  report=$({ time timeout --foreground -k 10 1000 env -u NODE_EXTRA_CA_CERTS \
    "${wrap[@]}" node --liftoff-only --test-reporter=spec "$1"; } 2>&1) || code=$?
  {
    flock 9
    printf '%s\n%s\n' "${report##*$'\n'}" "${report%$'\n'*}" >&9
    [ "$code" = 0 ] || printf '%s\n' "--- ${1#"$root"/} failed with exit code $code:" \
      "${report%$'\n'*}" >>"$log.failed"
  } 9>>"$log"
  echo "$code ${1#"$root"/}"
}

# Runs the files that stdin names, JOBS at a time. Usage: run_files JOBS
run_files() {
  xargs -r -d '\n' -n 1 -P "$1" bash -c 'run_file "$1"' bash
}

# Reads the lines of run_file. A terminal gets one line that changes, and other
# output a line for every 5%. Fails unless all files pass. Usage: show_progress FILES
show_progress() {
  local total="$1" ended=0 failures=0 code file line clear=
  [ ! -t 1 ] || clear=$'\r\e[K'
  while read -r code file; do
    ended=$((ended + 1))
    [ "$code" = 0 ] || { failures=$((failures + 1)) && echo "${clear}FAILED: $file"; }
    printf -v line '%7d%%  %d of %d files, %d s' $((100 * ended / total)) "$ended" "$total" "$SECONDS"
    if [ -t 1 ]; then
      printf '%s' "$clear$line"
    elif ((20 * ended / total > 20 * (ended - 1) / total)); then
      echo "$line"
    fi
  done
  printf '%s' "$clear"
  [ "$ended" = "$total" ] && [ "$failures" = 0 ]
}

if [ $# -gt 0 ] && [ -f "$1" ]; then
  CAUCUSD="$1"
  shift
fi
[ -x "${CAUCUSD:-}" ] || fail "CAUCUSD=${CAUCUSD:-}: there is no such program; run: ./dev build quick"
CAUCUSD="$(realpath "$CAUCUSD")"
export CAUCUSD
PATH="$caucus_cache/haproxy/usr/sbin:$caucus_cache/prometheus-alertmanager/usr/bin:$PATH" # see deps/servers.sh
use_node
[ $# -gt 0 ] || set -- process browser
for choice in "$@"; do
  [[ "$choice" =~ ^(process|browser)(/|$) && -n "$(test_files "$choice")" ]] \
    || fail "there are no tests '$choice'; use process, browser, a folder such as process/messages, or a file such as process/messages/talk"
  install_npm_packages "$root/tests/${choice%%/*}"
done
install_npm_packages "$root/tests/process" # browser tests use its lib/, too
# A test cannot download these itself: it runs without the extra certificates
# that a mirror of the registry may need.
[[ "$(test_files "$@")" != */marketplace_test.mjs* ]] \
  || install_npm_packages "$root/examples/marketplace"

log="$(realpath "${TEST_LOG:-$(mktemp --tmpdir caucus-tests-XXXXXX.log)}")"
unset TEST_LOG # a test may run this script, too
: >"$log"
: >"$log.failed"
trap 'rm -f "$log.failed"' EXIT
export root log
export -f run_file
code=0
# Tests often wait for a timeout, so more of them run than there are cores.
# overload_test takes all cores and limits a time, so it runs alone.
jobs=6 alone=overload
if grep -q __asan_init "$CAUCUSD"; then
  # Nodes with sanitizers are slow, and partition_test limits how long five of
  # them may take.
  jobs=4 alone='overload|partition'
fi
{
  test_files "$@" | sed -E "/\/($alone)_test/d" | run_files "$jobs"
  test_files "$@" | sed -En "/\/($alone)_test/p" | run_files 1
} | show_progress "$(test_files "$@" | wc -l)" || code=1
# The failures come last, because CI shows only the end of the output.
sed -E '/^ *✔ /d; /^ℹ [a-z_]+ [0-9.]+$/d' "$log.failed"
awk '/^ℹ skipped / { n += $3 } END { if (n) print "skipped tests: " n }' "$log"
echo "all output: $(path_on_host "$log")"
read -r passed failed < <(python3 "$root/scripts/count_tests.py" node "$log")
[ "$code" = 0 ] || [ "$failed" != 0 ] || failed=1
echo "$* tests: $passed passed, $failed failed"
[ "$failed" = 0 ] && [ "$passed" -gt 0 ]
