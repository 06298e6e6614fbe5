#!/usr/bin/env bash
# Times `caucus import slack` with and without threads, on loopback and from 20 ms away, and reports
# the CLI's peak memory.
#
# Usage: import.sh [BUILD_DIR [OTHER_DIR]]
#   OTHER_DIR has the `caucus` and `caucusd` of another release, which then runs in alternation.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark import "$(sized 10000 100)" "$(sized 5 1)" "$build" "${@:2}"
