# shellcheck shell=bash
# shellcheck disable=SC2034 # the steps read these variables
# Shared helpers for ./dev package and ./dev check package. Source lib.sh and build.sh first.

# Sets `steps` to the given steps, or to all. Usage: choose_steps "ALL" [STEP]...
choose_steps() {
  local all="$1" step
  shift
  for step in "$@"; do
    [[ " $all " == *" $step "* ]] || fail "unknown step '$step'; the steps are: $all"
  done
  read -ra steps <<<"${*:-$all}"
}

# dpkg gives files their original timestamps, so Ninja can miss the update of a static or header-only
# library. The SBOM would then name a version that the binaries do not contain.
build_with_installed_libraries() {
  local dir="$root/build/release" versions
  versions=$(dpkg-query --show 'lib*-dev' '*-json3-dev' | awk 'NF == 2') # only installed packages have a version
  [ ! -f "$dir/build.ninja" ] || [ "$versions" = "$(cat "$dir/libraries.txt" 2>/dev/null)" ] \
    || ninja -C "$dir" -t clean >/dev/null
  mkdir -p "$dir"
  echo "$versions" >"$dir/libraries.txt"
  "$root/dev" build release caucusd caucus
}

# Builds the binaries unless CAUCUSD is set, and defines the artifact paths.
prepare_packaging() {
  "$root/scripts/deps/install.sh" package
  [ -n "${CAUCUSD:-}" ] || build_with_installed_libraries
  programs=$(realpath "$(dirname "${CAUCUSD:-$root/build/release/caucusd}")")
  version=$("$programs/caucusd" --version | awk 'NR == 1 { print $2 }')
  packages="$root/build/packages"
  deb="$packages/caucus_${version/-/\~}_$(dpkg --print-architecture).deb"
  tarball="$packages/caucus-$version-linux-$(uname -m).tar.xz"
  image="$packages/caucus-$version-image-$(uname -m).tar"
  local python_version="${version/-rc./rc}" # as PEP 440 normalises it
  wheel="$packages/caucus_chat-${python_version/-dev/.dev0}-py3-none-any.whl"
  umask 022
  work=$(mktemp -d)
  trap 'rm -rf --one-file-system "$work"' EXIT
}

# Builds a package with the CPack project in deploy/packaging/, and saves its SBOM.
# Usage: run_cpack deb|tarball FILE SBOM
run_cpack() {
  local dir="$work/cpack-$1"
  cmake -G Ninja -S "$root/deploy/packaging" -B "$dir" "-DFORMAT=$1" "-DVERSION=$version" \
    "-DPROGRAMS=$programs" \
    "-DMAINTAINER=The Caucus authors <${DEBEMAIL:-$(git_here log -1 --format=%ce)}>" >/dev/null \
    || fail "cannot package the $1; the errors are above"
  cmake --build "$dir"
  # Without fakeroot, the files in a tarball would belong to whoever has built it.
  (cd "$dir" && fakeroot cpack)
  mv "$dir/${2##*/}" "$2"
  mv "$dir/sbom.cdx.json" "$3"
}
