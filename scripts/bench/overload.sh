#!/usr/bin/env bash
# Offers one node three times what it can deliver (figure F12): first in 32 pairs
# with 2,000 sessions, then in one room of 3,000. Takes two minutes.
#
# Usage: overload.sh [BUILD_DIR]       (default: build/release)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

for shape in pairs room; do
  run_benchmark overload 20 "$shape" 3
done
