#!/usr/bin/env bash
# Counts what marks, reconnects and logins cost. Fails above their limits.
#
# Usage: attention.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark attention
