#!/usr/bin/env bash
# Times a restore of incremental backups from a bucket that is 30 ms away. Every shard changes between
# two backups. With the default interval, a six-day chain has 1728 backups.
#
# Usage: restore.sh [BUILD_DIR [BACKUPS]]     (default: 30)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

"$root/scripts/deps/install.sh" node # for ldb, which checks the restored data
run_benchmark restore "${2:-$(sized 30 2)}"
