# shellcheck shell=bash
# ./dev check fuzz [SECONDS]: gives each parser of outside data changed copies
# of the files in tests/fuzz/seeds, for SECONDS each (default: 60), with
# sanitizers. Source lib.sh and build.sh first.

[ $# -le 1 ] || fail "usage: ./dev check fuzz [SECONDS]"
seconds="${1:-60}"
[[ "$seconds" =~ ^[1-9][0-9]{0,4}$ ]] || fail "'$seconds' is not a number of seconds from 1 to 99999"

# shellcheck disable=SC2034 # read by build_preset
targets=(fuzz_programs)
build_preset dev
for program in "$root"/build/dev/*_fuzz; do
  name="$(basename "$program" _fuzz)"
  say "fuzz: $name, ${seconds}s"
  "$program" "$seconds" "$root/tests/fuzz/seeds/$name" \
    || fail "$name failed; the number of the input and the error are above"
done
