#!/usr/bin/env bash
# Measures the latency between two light users while their node receives three times its capacity
# (F12 in docs/internals/scaling.md). The load shapes are:
#   pairs     32 pairs with 2,000 connections
#   room      a group of 3,000
#   commands  commands from 1,000 pairs
#   failover  a failed node's users reconnect
#
# Usage: overload.sh [BUILD_DIR [SHAPE]...]       (default: build/release, all)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

shapes=("${@:2}")
[ "${#shapes[@]}" != 0 ] || shapes=(pairs room commands failover)
run_benchmark overload "${shapes[@]}"
