# shellcheck shell=bash
# Provides Garage, an S3 server that Debian 12 lacks. Source lib.sh first.
. "$root/scripts/deps/conda.sh"

# Puts `garage` on the PATH. If there is none, installs it from conda-forge.
use_garage() {
  command -v garage >/dev/null || use_conda_packages garage=2.2.0
}
