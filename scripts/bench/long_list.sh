#!/usr/bin/env bash
# Measures the rows and the time for the lists of an account with very many conversations: the
# first request of each kind, and one after ten new messages.
#
# Usage: long_list.sh [BUILD_DIR [CONVERSATIONS]]     (default: 50000)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark long_list "${2:-$(sized 50000 300)}"
