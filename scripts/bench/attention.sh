#!/usr/bin/env bash
# Measures the cost of read receipts, reconnects and logins, and fails if one exceeds its budget.
#
# Usage: attention.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark attention
