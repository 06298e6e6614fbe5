#!/usr/bin/env bash
# Measures what a send costs on three nodes, among 16, 400 and 2,000 pairs.
#
# Usage: pairs.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark pairs
