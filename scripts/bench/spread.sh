#!/usr/bin/env bash
# Measures inter-node traffic per message when users connect to random nodes, with 128 pairs of
# users and 1,000-byte messages, and the CPU of idle nodes. Most of the run time is spent on rebalancing.
#
# Usage: spread.sh [BUILD_DIR [full | NODES...]]   (default: build/release, 3)
#   full  3, 5, 9 and 15 nodes, also with 2,000 pairs
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

counts=("${@:2}")
shapes=(idle 128x1000)
[ "${#counts[@]}" != 0 ] || counts=(3)
if [ "${counts[0]}" = full ]; then
  counts=(3 5 9 15)
  shapes+=(2000x100)
fi

code=0
for count in "${counts[@]}"; do
  run_benchmark spread "$count" "$(sized 5 1)" "${shapes[@]}" || code=1
done
exit "$code"
