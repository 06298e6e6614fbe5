# shellcheck shell=bash
# ./dev run: builds caucusd, starts a node, and prints the web client's URL.

run_node() {
  local node code signalled
  # The default data directory. --data overrides it, but a configuration file does not.
  export CAUCUS_DATA="${CAUCUS_DATA:-${XDG_DATA_HOME:-$HOME/.local/share}/caucus}"
  # Lets the README's examples register users. The node does not store this option.
  export CAUCUS_LOCAL_REGISTRATION="${CAUCUS_LOCAL_REGISTRATION-127.0.0.1,::1}"
  # Start the node in its own process group, so that Ctrl-C reaches only this script, which forwards
  # exactly one signal.
  set -m
  "$root/build/$preset/caucusd" "$@" 2> >(announce) &
  node=$!
  set +m
  # shellcheck disable=SC2064 # expands now, while $node is known
  trap "signalled=1; kill -TERM $node 2>/dev/null || true" INT TERM
  # A signal interrupts `wait` before the node has exited, so wait again.
  signalled=1
  while [ -n "$signalled" ]; do
    signalled=
    { wait "$node" && code=0 || code=$?; } 2>/dev/null
  done
  [ "$code" -le 128 ] || say "the node was killed by signal $((code - 128))"
  return "$code"
}

case " $* " in
  *" --release "*) fail "--release must be the first argument of ./dev run" ;;
  *" --nodes "*) fail "./dev run starts only one node; for several, run: ./dev cluster --nodes N" ;;
esac
# shellcheck disable=SC2034 # build_preset reads it
targets=(caucusd)
build_preset "$preset"
[ "$preset" = release ] || say "this is a development build; for full performance, use: ./dev run --release"
run_node "$@"
