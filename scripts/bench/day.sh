#!/usr/bin/env bash
# Measures what a connected user costs, and how many users a core serves.
#
# Usage: day.sh [BUILD_DIR [PART]... [OPTION]...]     (any directory with caucusd and caucus)
# Parts (default: counts and capacity):
#   counts          commands, rows, actor messages, log syncs and CPU per user and minute, on one node
#   compare         the same counts for this build and a baseline, in alternating runs
#   capacity        concurrent users per core at a p99 delivery latency of 100 ms, with TLS, offline
#                   users, pushes, edits, history and backups
#   costs           CPU per user and per push in the workload of capacity, while a baseline runs beside it
# Options:
#   --nodes 1,3     compare, capacity, costs: cluster sizes
#   --users N       concurrent users (default: 900; capacity starts at 1800 divided by the nodes;
#                   costs: 1050 on one node, and 450 on more)
#   --seconds N     duration of a measurement (default: 120; capacity: 300)
#   --runs 3        compare: runs per build. capacity: maximum long runs; a failed run is repeated
#                   with a quarter fewer users
#   --probes 3      capacity: maximum short runs that choose the size. 0 measures --users directly
#   --history 500   capacity, costs: stored messages per online user
#   --lenient       capacity, costs: the conditions of 1.1.0's figures (see bench/day/production.mjs)
#   --baseline DIR  compare, costs: a directory with caucusd and caucus (default: build the previous
#                   release with the release preset). For costs, `none` runs only this build
# The results go to CAUCUS_BENCH_RESULTS (default: build/day).
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
: "${CAUCUS_BENCH_RESULTS:=$root/build/day}"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"
. "$root/scripts/deps/previous_release.sh"

options=("${@:2}")
if [[ " ${options[*]} " =~ \ (compare|costs)\  && " ${options[*]}" != *" --baseline"* ]]; then
  build_previous_release release bin-release
  options+=(--baseline "$previous_release/bin-release")
fi
run_benchmark day "${options[@]}"
