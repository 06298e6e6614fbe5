#!/usr/bin/env bash
# Installs the dependencies that this machine lacks; a second run is instant.
# Usage: install.sh [GROUP | servers | tsan]...
# Always installs the compiler and the libraries. A GROUP of packages.sh adds its
# packages. `servers` adds those for the tests of the proxy and of hooks, and
# `tsan` a CAF for the thread sanitizer.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/deps/node.sh"
. "$root/scripts/deps/packages.sh"
. "$root/scripts/deps/servers.sh"

main() {
  local word groups=(build) sanitizers=("") with_servers=
  for word in "$@"; do
    case "$word" in
      servers) with_servers=1 ;;
      tsan) sanitizers+=(thread) ;;
      *) packages_of "$word" >/dev/null && groups+=("$word") ;;
    esac
  done
  check_system compiler "${groups[@]}"
  mkdir -p "$caucus_cache/tmp"
  # Only one run at a time, because two would build in the same folders.
  exec 9>"$caucus_cache/lock"
  flock --nonblock 9 || {
    say "another run is checking or installing dependencies; waiting until it is done"
    flock 9
  }
  install_packages compiler
  # CAF compiles while apt installs the rest. Its messages wait in the pipe.
  for word in "${sanitizers[@]}"; do
    [ -n "${CAF_ROOT:-}" ] \
      || cmake -DCMAKE_GENERATOR=Ninja "-DCAUCUS_SANITIZE=$word" -P "$root/cmake/pinned.cmake"
  done | {
    install_packages "${groups[@]}" </dev/null
    [ -z "$with_servers" ] || install_servers </dev/null
    cat
  }
}

main "$@"
