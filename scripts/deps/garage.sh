# shellcheck shell=bash
# Provides Garage, an S3 server that Debian 12 lacks. Source lib.sh first.

# Puts `garage` on the PATH. If there is none, installs it from conda-forge.
use_garage() {
  local version=2.2.0
  local dir="$caucus_cache/garage-$version"
  PATH="$PATH:$dir/bin"
  ! command -v garage >/dev/null || return 0
  say "installing Garage $version from conda-forge"
  # Debian has no conda client either. Rattler is the conda project's library.
  python3 -m venv --clear "$dir-installer"
  "$dir-installer/bin/pip" install --quiet --disable-pip-version-check --no-compile py-rattler==0.28.0
  "$dir-installer/bin/python" - "garage=$version" "$dir" <<'PYTHON'
import asyncio, sys
from rattler import VirtualPackage, install, solve

wanted, folder = sys.argv[1:]
packages = asyncio.run(solve(["conda-forge"], [wanted], virtual_packages=VirtualPackage.detect()))
asyncio.run(install(packages, folder, show_progress=False))
PYTHON
  rm -r "$dir-installer"
}
