# shellcheck shell=bash
# ./dev check upgrade [MESSAGES]: upgrades a cluster under load from the previous release to this
# build, and rolls it back. The previous release first stores MESSAGES messages. CAUCUSD may name
# this build's binary. Source lib.sh first.

[[ "$*" =~ ^([1-9][0-9]*)?$ ]] || fail "usage: ./dev check upgrade [MESSAGES]"
messages="${1:-1000000}"
. "$root/scripts/deps/node.sh"
. "$root/scripts/deps/previous_release.sh"

build_previous_release quick bin
"$root/scripts/deps/install.sh" node
[ -n "${CAUCUSD:-}" ] || "$root/dev" build quick caucusd caucus
use_node
install_npm_packages "$root/tests/process"
export CAUCUSD="${CAUCUSD:-$root/build/quick/caucusd}" PREVIOUS_RELEASE="$previous_release"
for scenario in rollback stalled_disk rolling_upgrade; do
  # The timeout is needed because the SDK retries indefinitely after a failure.
  timeout --foreground $((1200 + messages / 200)) \
    node --test-reporter=spec "$root/tests/process/releases/upgrade/$scenario.mjs" "$messages"
done
