#!/usr/bin/env bash
# Measures 1,000 streamed messages on one node, each with 30 appends per second.
#
# Usage: streams.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark streams "$(sized 1000 4)" "$(sized 20 1)"
