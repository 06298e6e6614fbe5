# shellcheck shell=bash
# ./dev check fuzz [SECONDS] [TARGET]...: runs each fuzz target (default: all) with libFuzzer for
# SECONDS (default: 60). See tests/fuzz/README.md. Source lib.sh and build.sh first.

seconds=60
[[ "${1:-}" != [0-9]* ]] || { seconds="$1" && shift; }
[[ "$seconds" =~ ^[1-9][0-9]{0,4}$ ]] || fail "'$seconds' is not a number of seconds from 1 to 99999"
mapfile -t known < <(basename -s _fuzz.cpp "$root"/tests/fuzz/*_fuzz.cpp)
[ $# != 0 ] || set -- "${known[@]}"
for name; do
  [ -f "$root/tests/fuzz/${name}_fuzz.cpp" ] || fail "unknown fuzz target '$name'; use one of: ${known[*]}"
done

# shellcheck disable=SC2034 # read by build_preset
targets=("${@/%/_fuzz}")
build_preset fuzz

# libFuzzer rarely guesses the name of an operation or a field, so start from the test vectors.
python3 - "$root" <<'PYTHON'
import json, pathlib, sys
root = pathlib.Path(sys.argv[1])
for number, vector in enumerate(json.loads((root / "tests/vectors/commands.json").read_bytes())):
    for target, data in ("frame", vector.get("json", "").encode()), ("cbor", bytes.fromhex(vector.get("cbor", ""))):
        corpus = root / "build/fuzz/corpus" / target
        corpus.mkdir(parents=True, exist_ok=True)
        (corpus / f"vector_{number}").write_bytes(data)
PYTHON

# Runs one target, and prints its last status line or its error. Usage: fuzz TARGET
fuzz() {
  local corpus="build/fuzz/corpus/$1" log="build/fuzz/$1_fuzz.log"
  mkdir -p "$corpus" build/fuzz/crashes
  # libFuzzer adds new inputs only to the first directory. It raises the length gradually.
  if "build/fuzz/$1_fuzz" "$corpus" "tests/fuzz/seeds/$1" -max_total_time="$seconds" -max_len=65536 \
    -timeout=20 -print_funcs=0 -artifact_prefix="build/fuzz/crashes/$1-" >"$log" 2>&1; then
    echo "ok: $1: $(grep -a '^#[0-9]*.DONE' "$log")"
  else
    echo "FAILED: $1: $(grep -av '^#[0-9]' "$log" | tail -n 100)"
    return 1
  fi
}

say "fuzzing each target for $seconds s"
cd "$root" || exit 1
export seconds UBSAN_OPTIONS=print_stacktrace=1
export -f fuzz
printf '%s\0' "$@" | xargs -0 -n 1 -P "$(nproc)" bash -c 'fuzz "$1"' bash \
  || fail "a target failed; reproduce it with build/fuzz/TARGET_fuzz build/fuzz/crashes/FILE"
