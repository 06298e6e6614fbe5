# shellcheck shell=bash
# ./dev conformance: runs the conformance suite against an SDK's adapter. Uses the server binary
# CAUCUSD, or by default the quick build.

case "${1:---help}" in
  -h | --help)
    echo "Usage: ./dev conformance [--rule N,...] COMMAND...; see tests/process/conformance/README.md"
    exit $(($# == 0))
    ;;
esac
if [ -z "${CAUCUSD:-}" ]; then
  # shellcheck disable=SC2034 # build_preset reads it
  targets=(caucusd)
  build_preset quick node
  export CAUCUSD="$root/build/quick/caucusd"
fi

. "$root/scripts/deps/node.sh"
use_node
install_npm_packages "$root/tests/process"
exec node --test-reporter=spec "$root/tests/process/conformance/conformance_test.mjs" "$@"
