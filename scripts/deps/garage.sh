# shellcheck shell=bash
# Provides Garage, an S3 server that Debian 12 lacks. Source lib.sh first.

# Puts `garage` on the PATH. If there is none, installs it from conda-forge.
use_garage() {
  local version=2.2.0
  local dir="$caucus_cache/garage-$version"
  PATH="$PATH:$dir/bin"
  ! command -v garage >/dev/null || return 0
  command -v micromamba >/dev/null \
    || fail "this needs Garage $version on the PATH, or micromamba to install it"
  say "installing Garage $version from conda-forge"
  micromamba create -q -y -p "$dir" --override-channels -c conda-forge "garage=$version" \
    || fail "micromamba could not install Garage, see its errors above"
}
