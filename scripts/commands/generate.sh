# shellcheck shell=bash
# ./dev generate [--check]: regenerates the API reference and SDK code. See scripts/contract/README.md.

[[ "$*" =~ ^(--check)?$ ]] || fail "usage: ./dev generate [--check]"
. "$root/scripts/deps/node.sh"
"$root/scripts/deps/install.sh"
install_npm_packages "$root/scripts/contract"
declarations="$("$root/scripts/contract/dump.sh")"
node "$root/scripts/contract/generate.mjs" "$@" <<<"$declarations"
install_npm_packages "$root/web"
node "$root/web/bundler/update_locales.js" "$@"
