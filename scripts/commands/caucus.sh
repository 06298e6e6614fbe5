# shellcheck shell=bash
# ./dev caucus: builds the program caucus and runs it.

# shellcheck disable=SC2034 # build_preset reads it
targets=(caucus)
# Scripts read the program's output, so the build writes to stderr.
build_preset "$preset" >&2 </dev/null
exec "$root/build/$preset/caucus" "$@"
