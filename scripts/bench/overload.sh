#!/usr/bin/env bash
# Measures a quiet pair beside overload (figure F12). One node is offered three
# times its capacity: in 32 `pairs` with 2,000 sessions, in a `room` of 3,000, and
# by the `commands` of 1,000 pairs. In `failover`, a dead node's people return.
#
# Usage: overload.sh [BUILD_DIR [SHAPE]...]       (default: build/release, all)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

shapes=("${@:2}")
[ "${#shapes[@]}" != 0 ] || shapes=(pairs room commands failover)
run_benchmark overload "${shapes[@]}"
