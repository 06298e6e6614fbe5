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

# Builds the binaries unless CAUCUSD is set, and defines the artifact paths.
prepare_packaging() {
  "$root/scripts/deps/install.sh" package
  [ -n "${CAUCUSD:-}" ] || "$root/dev" build release caucusd caucus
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

# Builds a package with the CPack project in deploy/packaging/. Usage: run_cpack deb|tarball FILE
run_cpack() {
  local dir="$work/cpack-$1"
  cmake -G Ninja -S "$root/deploy/packaging" -B "$dir" "-DFORMAT=$1" "-DVERSION=$version" \
    "-DPROGRAMS=$programs" \
    "-DMAINTAINER=The Caucus authors <${DEBEMAIL:-$(git_here log -1 --format=%ce)}>" >/dev/null
  cmake --build "$dir"
  # Without fakeroot, the files in a tarball would belong to whoever has built it.
  (cd "$dir" && fakeroot cpack)
  mv "$dir/${2##*/}" "$2"
}
