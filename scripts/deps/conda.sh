# shellcheck shell=bash
# Installs programs that Debian 12 lacks from conda-forge. Source lib.sh first.

# Puts the packages' programs first on the PATH, and installs them if needed.
# Usage: use_conda_packages NAME=VERSION...
use_conda_packages() {
  local dir
  dir="$caucus_cache/$(tr ' =' '_-' <<<"$*")"
  PATH="$dir/bin:$PATH"
  [ ! -e "$dir/.installed" ] || return 0
  say "installing $* from conda-forge"
  # Debian has no conda client either. Rattler is the conda project's library.
  python3 -m venv --clear "$dir-installer"
  "$dir-installer/bin/pip" install --quiet --disable-pip-version-check --no-compile py-rattler==0.28.0
  "$dir-installer/bin/python" - "$dir" "$@" <<'PYTHON'
import asyncio, os, sys
from rattler import VirtualPackage, install, solve

folder, *wanted = sys.argv[1:]
packages = asyncio.run(solve(["conda-forge"], wanted, virtual_packages=VirtualPackage.detect()))
asyncio.run(install(packages, folder, show_progress=False))
os._exit(0)  # a thread of rattler can abort Python while that shuts down
PYTHON
  rm -r "$dir-installer"
  touch "$dir/.installed"
}
