# shellcheck shell=bash
# ./dev caucus: builds the program caucus and runs it.

# shellcheck disable=SC2034 # build_preset reads it
targets=(caucus)
# Scripts read the program's output, so the build writes to stderr. If the command
# goes on in a container, it gets its input and output back from 3 and 4.
build_preset "$preset" 3<&0 4>&1 >&2 </dev/null
exec "$root/build/$preset/caucus" "$@"
