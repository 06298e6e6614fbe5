#!/usr/bin/env bash
# Measures how many bytes a purge writes after a single message edit.
#
# Usage: purge.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark purge "$(sized 50000 200)"
