#!/usr/bin/env bash
# Finds how many people can be online for each core, while 99 % of the deliveries
# take at most 100 ms.
#
# Usage: day.sh [BUILD_DIR [OPTION]...]     (any folder with caucusd and caucus)
#   --nodes 1,3     the sizes of the clusters
#   --users 1800    the first number of people to try
#   --runs 3        how often to search, on the same nodes
#   --seconds 60    the length of each attempt. Shorter ones miss the clients'
#                   checkpoints, and the people who come back
#   --minutes N     does not search, but runs --users people for so long, with a
#                   purge in the middle. Draws bench/long-day-NODES.svg
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

code=0
run_benchmark day "${@:2}" || code=1
python3 "$root/bench/report" timelines "$results" "$root/bench"
exit "$code"
