# shellcheck shell=bash
# Installs C-Raft (libraft) 0.22.1. Debian 13 has it. For Debian 12 a newer
# package is unpacked into the cache: Debian 12's own version 0.15 must never be
# linked, because it can lose committed entries (it counts replicas of entries of
# old terms). apt checks the package's signature, so we need no hash. Source
# lib.sh and apt_private.sh first.

craft_version=0.22.1

install_craft() {
  if [ "$VERSION_ID" != 12 ]; then
    check_system_craft
    return
  fi
  local name="craft-$craft_version" stamp
  stamp="$name $ID-$VERSION_ID $(dpkg --print-architecture)"
  [ "$(cat "$caucus_cache/$name/.stamp" 2>/dev/null)" != "$stamp" ] || return 0
  fetch_craft "$caucus_cache/tmp/$name"
  printf '%s\n' "$stamp" >"$caucus_cache/tmp/$name/root/.stamp"
  rm -rf "${caucus_cache:?}/$name"
  mv "$caucus_cache/tmp/$name/root" "$caucus_cache/$name"
  rm -rf "$caucus_cache/tmp/$name"
  say "C-Raft is in $caucus_cache/$name"
}

# Debian removes old backports from its mirrors. The package of Debian 13 stays
# for years, and the part of it that we link needs nothing that Debian 12 lacks.
fetch_craft() {
  local suite
  for suite in "$VERSION_CODENAME-backports" trixie; do
    say "fetching C-Raft $craft_version from $suite"
    if unpack_craft "$suite" "$1"; then
      return 0
    fi
  done
  fail "cannot get libraft-dev $craft_version from the machine's Debian mirror; check the network and /etc/apt, and run this again"
}

# Unpacks the package into FOLDER/root. Usage: unpack_craft SUITE FOLDER
unpack_craft() {
  local suite="$1" work="$2" version
  rm -rf "$work"
  mkdir -p "$work"
  apt_private_setup "$suite" deb "$suite" || return 1
  (cd "$work" && apt_private "$suite" download -q "libraft-dev/$suite") || return 1
  version=$(dpkg-deb -f "$work"/libraft-dev_*.deb Version)
  if [[ "$version" != "$craft_version"-* ]]; then
    say "$suite has C-Raft $version, which is not used"
    return 1
  fi
  dpkg-deb -x "$work"/libraft-dev_*.deb "$work/root" \
    && [ -n "$(find "$work/root" -name libraft.a)" ]
}

check_system_craft() {
  local version
  # shellcheck disable=SC2016 # dpkg-query expands this, not the shell
  version=$(dpkg-query -W -f '${Version}' libraft-dev 2>/dev/null) || version=none
  [[ "$version" == "$craft_version"-* ]] \
    || fail "Caucus needs C-Raft (libraft-dev) $craft_version, but the installed version is: $version"
}
