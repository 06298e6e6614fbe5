# shellcheck shell=bash
# ./dev check upgrade: upgrades a cluster under load, from this build to one with
# a test patch. CAUCUSD and CAUCUSD_NEXT may name these two programs, if they are
# built already. Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check upgrade"
. "$root/scripts/deps/node.sh"
next="$root/build/next"

# Builds a patched copy of the tree. Unoptimised, because it runs for a minute.
# It uses no preset, so this also tests "Build without ./dev" of CONTRIBUTING.md.
build_next_release() {
  rm -rf "$next"
  mkdir -p "$next"
  git_here ls-files -z --cached --others --exclude-standard \
    | tar -C "$root" --null --ignore-failed-read -T - -c | tar -C "$next" -x
  git_here apply --directory=build/next tests/process/releases/next_release.patch
  "$root/scripts/deps/install.sh" format make
  "$next/scripts/check/formats.py" --update # the patch follows our rules
  say "building the patched program"
  with_progress "$next/configure.log" cmake -S "$next" -B "$next/build" \
    -DCMAKE_BUILD_TYPE=None -DCAF_ROOT:PATH="${CAF_ROOT:+$(realpath -m "$CAF_ROOT")}"
  with_progress "$next/build.log" cmake --build "$next/build" -j 2
}

"$root/scripts/deps/install.sh" node
[ -n "${CAUCUSD:-}" ] || "$root/dev" build
[ -n "${CAUCUSD_NEXT:-}" ] || build_next_release
use_node
install_npm_packages "$root/tests/process"
CAUCUSD="${CAUCUSD:-$root/build/release/caucusd}" \
  CAUCUSD_NEXT="${CAUCUSD_NEXT:-$next/build/caucusd}" \
  node --test-reporter=spec "$root/tests/process/releases/rolling_upgrade.mjs"
