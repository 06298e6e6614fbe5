# shellcheck shell=bash
# Shared setup for the JavaScript benchmarks. Source lib.sh first.

. "$root/scripts/bench/common.sh"
. "$root/scripts/deps/node.sh"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
use_node
install_npm_packages "$root/tests/process"

# Runs bench/NAME.mjs. Usage: run_benchmark NAME [ARGUMENT]...
run_benchmark() {
  CAUCUSD="$build/caucusd" TMPDIR="$work" node "$root/bench/$1.mjs" "$results" "${@:2}"
}
