#!/usr/bin/env bash
# Measures the indexing overhead per message, and search latency.
#
# Usage: [MESSAGES=10000000] search.sh [BUILD_DIR]
# The defaults are a million messages and build/release.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark search "${MESSAGES:-$(sized 1000000 5000)}"
