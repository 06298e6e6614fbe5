# shellcheck shell=bash
# ./dev freeze: writes the compatibility fixtures in tests/releases/VERSION, which all later
# versions are tested against. Set CAUCUSD to use a prebuilt binary.

[ $# = 0 ] || fail "usage: ./dev freeze"
. "$root/scripts/deps/node.sh"
release="tests/releases/$(caucus_version)"
[ ! -e "$root/$release" ] || fail "$release exists. Raise the version in CMakeLists.txt, or remove the directory if this version is not released yet"
"$root/scripts/deps/install.sh" format node
"$root/scripts/check/formats.py"
[ -n "${CAUCUSD:-}" ] || "$root/dev" build
use_node
install_npm_packages "$root/tests/process"
mkdir "$root/$release"
trap 'rm -r "${root:?}/$release"' ERR
if [[ "$release" == *-rc.* ]]; then
  "$root/scripts/check/formats.py" --stored >"$root/$release/formats.txt"
else
  cp "$root"/{tests/formats.txt,docs/reference/{asyncapi,openapi}.yaml} "$root/$release"
fi
for script in freeze freeze_cluster; do
  CAUCUSD="${CAUCUSD:-$root/build/release/caucusd}" node "$root/tests/process/releases/$script.mjs" "$root/$release"
done
say "wrote $release"
