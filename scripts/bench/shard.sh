#!/usr/bin/env bash
# Runs one shard at its share of ten million users, of whom a million are online: 156,000 accounts and
# 260 messages per second in direct conversations, with one push each, search indexing and backups. A
# single node gets one core, and several nodes share two. The run fails if a backlog grows. It then adds
# receipts, edits, new conversations and logins until the nodes and the load generator keep two cores 80 % busy.
#
# Usage: shard.sh [BUILD_DIR [OPTION]...]
#   --nodes 1           the cluster's size
#   --accounts 156000
#   --rate 260          messages per second
#   --seconds 600       duration of the first part
# The results go to CAUCUS_BENCH_RESULTS (default: build/shard).
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
: "${CAUCUS_BENCH_RESULTS:=$root/build/shard}"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/javascript.sh"

run_benchmark shard "${@:2}"
