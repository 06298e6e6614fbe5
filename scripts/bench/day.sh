#!/usr/bin/env bash
# Finds the maximum number of concurrent users per core at a p99 delivery latency of 100 ms.
#
# Usage: day.sh [BUILD_DIR [OPTION]...]     (any directory with caucusd and caucus)
#   --nodes 1,3     cluster sizes
#   --users 1800    initial number of users
#   --runs 3        number of searches, on the same nodes
#   --seconds 60    duration of each attempt. Shorter attempts miss client checkpoints
#                   and returning users
#   --minutes N     instead of searching, run --users users for N minutes with a purge
#                   in the middle, and write bench/long-day-NODES.svg
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

code=0
run_benchmark day "${@:2}" || code=1
python3 "$root/bench/report" timelines "$results" "$root/bench"
exit "$code"
