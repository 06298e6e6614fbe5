# shellcheck shell=bash
# ./dev caucus: builds and runs the caucus CLI.

# shellcheck disable=SC2034 # build_preset reads it
targets=(caucus)
# Send build output to stderr, because scripts may parse the CLI's stdout. Descriptors 3 and 4
# preserve stdin and stdout in case the command reruns in a container.
build_preset "$preset" 3<&0 4>&1 >&2 </dev/null
exec "$root/build/$preset/caucus" "$@"
