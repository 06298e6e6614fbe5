#!/usr/bin/env bash
# Shows that disk usage stops growing with --keep-messages.
#
# Usage: retention.sh [BUILD_DIR]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark retention "$(sized 160 2)"
