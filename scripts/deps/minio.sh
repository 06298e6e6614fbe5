# shellcheck shell=bash
# Provides MinIO, an S3 server with versioning and Object Lock that Debian 12 lacks. Source lib.sh first.
. "$root/scripts/deps/conda.sh"

# Puts `minio` on the PATH. If there is none, installs it from conda-forge.
use_minio() {
  command -v minio >/dev/null || use_conda_packages minio-server=2025.01.20.14.49.07
}
