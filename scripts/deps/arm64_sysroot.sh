#!/usr/bin/env bash
# Unpacks Debian's arm64 packages of our libraries into FOLDER, unless they are there.
# Installing them instead would replace some of this machine's own.
# Usage: arm64_sysroot.sh FOLDER
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/deps/apt_mirror.sh"
. "$root/scripts/deps/packages.sh"

sysroot="$1"
# shellcheck disable=SC2046 # one word per package
packages=$(resolve_packages libc6-dev $(packages_of libraries) | paste -sd,)
[ "$(cat "$sysroot/.packages" 2>/dev/null)" != "$packages" ] || exit 0
say "unpacking the libraries for arm64"
rm -rf "$sysroot"
mkdir -p "$sysroot"
apt-config dump Acquire::http Acquire::https >"$sysroot.apt.conf" # such as a proxy
with_progress "$sysroot.log" mmdebstrap --mode=chrootless --variant=extract --architectures=arm64 \
  --aptopt="$sysroot.apt.conf" --include="$packages" \
  "$(. /etc/os-release && echo "$VERSION_CODENAME")" "$sysroot" "$(find_apt_mirror)"
# Absolute links would lead out of the sysroot.
find "$sysroot" -lname '/*' -print0 | while IFS= read -r -d '' link; do
  ln -sfnr "$sysroot$(readlink "$link")" "$link"
done
# The loader's path begins with /lib, which packages for a merged /usr do not make.
[ -e "$sysroot/lib" ] || ln -s usr/lib "$sysroot/lib"
echo "$packages" >"$sysroot/.packages"
