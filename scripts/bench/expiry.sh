#!/usr/bin/env bash
# Measures the bytes that a node writes to expire and purge one day of a year's history.
#
# Usage: expiry.sh [BUILD_DIR [MESSAGES GROUPS...]]     (default: 1000000 10 5000)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

read -ra sizes <<<"${*:2}"
[ $# -gt 1 ] || read -ra sizes <<<"$(sized "1000000 10 5000" "4000 4")"
run_benchmark expiry "${sizes[@]}"
