#!/usr/bin/env bash
# Measures the bytes that purges and backups write after a small change to a large store.
#
# Usage: maintenance.sh [BUILD_DIR [MESSAGES]...]     (ascending; default: 400000 4000000)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

read -ra sizes <<<"${*:2}"
[ $# -gt 1 ] || read -ra sizes <<<"$(sized "400000 4000000" 2000)"
run_benchmark maintenance "${sizes[@]}"
