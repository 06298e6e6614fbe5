# shellcheck shell=bash
# ./dev check browsers [ENGINE]...: runs one short suite in Chromium, Firefox and WebKit. Set CAUCUSD
# to use a prebuilt binary. Source lib.sh first.

[ $# != 0 ] || set -- chromium firefox webkit
for engine; do
  [[ "$engine" =~ ^(chromium|firefox|webkit)$ ]] \
    || fail "usage: ./dev check browsers [chromium | firefox | webkit]..."
done
. "$root/scripts/deps/node.sh"

# The network namespace keeps the browsers off the internet. The PID namespace ends all their
# processes when the suite ends.
isolate=(unshare --net --pid --mount-proc --kill-child)
[ "$(id -u)" = 0 ] || isolate+=(--map-root-user)
"${isolate[@]}" true \
  || fail "cannot create namespaces; allow unprivileged user namespaces, or run this check as root (in a container, with --privileged)"

"$root/scripts/deps/install.sh" node desktop "$@"
[ -n "${CAUCUSD:-}" ] || "$root/dev" build quick caucusd
use_node
install_npm_packages "$root/tests/process"
install_npm_packages "$root/tests/browser"
export CAUCUSD="${CAUCUSD:-$root/build/quick/caucusd}"
export CAUCUS_SCREENSHOTS_DIR="${CAUCUS_SCREENSHOTS_DIR:-$root/build/browsers}"

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
failed=()
for engine; do
  # An empty environment hides the user's display, input method, proxy and browser profiles.
  "${isolate[@]}" timeout --foreground -k 10 900 env -i PATH="$PATH" LANG="$LANG" HOME="$scratch" TMPDIR="$scratch" \
    NODE_OPTIONS="${NODE_OPTIONS:-}" CAUCUSD="$CAUCUSD" CAUCUS_SCREENSHOTS_DIR="$CAUCUS_SCREENSHOTS_DIR" \
    node --liftoff-only --test-reporter=spec "$root/tests/browser/engines/suite.mjs" "$engine" || failed+=("$engine")
done
say "screenshots are in $CAUCUS_SCREENSHOTS_DIR"
[ ${#failed[@]} = 0 ] || fail "the suite failed in: ${failed[*]}"
