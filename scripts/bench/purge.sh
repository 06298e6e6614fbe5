#!/usr/bin/env bash
# Measures the bytes that the purge of one edit writes.
#
# Usage: purge.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark purge "$(sized 50000 200)"
