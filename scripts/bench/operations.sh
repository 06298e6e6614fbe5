#!/usr/bin/env bash
# On three nodes under load, times a node's replacement, a backup, a restore, a purge and a user's erasure.
# Each node sees 2 GiB of memory, and its resident memory must stay below that.
#
# Usage: operations.sh [BUILD_DIR [MESSAGES]]     (default: 8000000)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark operations "${2:-$(sized 8000000 2000)}"
