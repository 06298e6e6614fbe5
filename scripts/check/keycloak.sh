# shellcheck shell=bash
# ./dev check keycloak: follows the SSO guides against a real Keycloak. Set CAUCUSD to use a prebuilt
# binary. Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check keycloak"
. "$root/scripts/deps/keycloak.sh"
. "$root/scripts/deps/node.sh"
"$root/scripts/deps/install.sh" java node
use_keycloak
[ -n "${CAUCUSD:-}" ] || "$root/dev" build quick caucusd caucus
use_node
install_npm_packages "$root/tests/process"
CAUCUSD="$(realpath "${CAUCUSD:-$root/build/quick/caucusd}")" \
  node --test-reporter=spec "$root/tests/process/accounts/keycloak/guide.mjs"
