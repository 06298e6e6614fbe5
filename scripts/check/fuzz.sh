# shellcheck shell=bash
# ./dev check fuzz [SECONDS]: fuzzes each parser of untrusted input for SECONDS (default: 60), with
# sanitizers and the corpus in tests/fuzz/seeds. Source lib.sh and build.sh first.

[ $# -le 1 ] || fail "usage: ./dev check fuzz [SECONDS]"
seconds="${1:-60}"
[[ "$seconds" =~ ^[1-9][0-9]{0,4}$ ]] || fail "'$seconds' is not a number of seconds from 1 to 99999"

# shellcheck disable=SC2034 # read by build_preset
targets=(fuzz_programs)
build_preset dev

# Runs one fuzzer. Buffers its output, because fuzzers run in parallel. Usage: fuzz PROGRAM
fuzz() {
  local name report result=ok
  name="$(basename "$1" _fuzz)"
  report="$("$1" "$seconds" "$root/tests/fuzz/seeds/$name" 2>&1)" || result=FAILED
  [ "$result" != ok ] || report="${report##*$'\n'}" # keep only the summary line
  echo "$result: $name: $report"
  [ "$result" = ok ]
}

say "fuzzing each parser for $seconds s of CPU time"
export root seconds
export -f fuzz
printf '%s\0' "$root"/build/dev/*_fuzz | xargs -0 -n 1 -P "$(nproc)" bash -c 'fuzz "$1"' bash \
  || fail "a fuzzer failed; see the input number and the error above"
