#!/usr/bin/env bash
# Creates a large group on three nodes, and kills its shard's leader under load.
#
# Usage: large_group.sh [BUILD_DIR [MEMBERS ONLINE]]
# Default: build/release; 20,000 members with 5,000 online, then 100,000 with 10,000 online.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

if [ $# -gt 1 ]; then
  run_benchmark large_group "${@:2}"
else
  run_benchmark large_group 20000 5000
  run_benchmark large_group 100000 10000
fi
