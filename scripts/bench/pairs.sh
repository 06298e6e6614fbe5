#!/usr/bin/env bash
# Measures the cost per message on three nodes, with 16, 400 and 2,000 pairs of users.
#
# Usage: pairs.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark pairs
