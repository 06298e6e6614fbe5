#!/usr/bin/env bash
# Benchmarks a single node over WebSockets. Measures hardware baselines (fdatasync, raw socket
# sends), runs `caucus load`, and prints each result relative to its baseline. Takes about 2
# minutes.
#
# Usage: load.sh [BUILD_DIR [full]]       (default: build/release)
#   full  also run the remaining scenarios and the report's charts (3 minutes more)
# CAUCUS_BENCH_DIR sets the parent of the data directory, and thus the disk to measure.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/common.sh"

finish() {
  stop_node
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

# Runs one scenario. A failure appears in the results table and does not stop the run. Scenarios
# share their users, because creating a user costs two password hashes.
load() {
  local name="$1"
  shift
  say "$name"
  generate "$caucus" load --url "ws://127.0.0.1:$port" --server-pid "$server" \
    --user-prefix bench --json "$results/$name.json" "$@" || echo "    $name: caucus load reported errors"
}

probe() {
  local name="$1"
  shift
  "$caucus" probe "$@" >"$results/$name.json" \
    || echo "    $name: caucus probe failed, so this baseline is missing"
}

# Runs the scenarios that have no performance goal, and measures the data points for the charts.
scenarios() {
  local n
  load groups --scenario groups --connections 400 --seconds 4
  load history --scenario history --depth 5000 --seconds 4
  load storm --scenario storm --connections 2000 --seconds 4
  for n in $(sized "2 10 30 300 1000 3000 10000" 2); do
    load "members-$n" --scenario fanout --connections "$n" --members "$n" --seconds 3
  done
  for n in $(sized "500 2000 5000 10000 15000" 500); do
    load "rate-$n" --scenario send --connections 32 --rate "$n" --seconds 3
  done
  # Restart the node for each size, because reuse of freed memory would hide the cost per
  # connection. Few machines allow over 20000 descriptors per process, so cluster.sh covers larger
  # counts.
  for n in $(sized "1000 3000 10000 19000" 1000); do
    stop_node
    start_node
    load "idle-$n" --scenario idle --connections "$n" --users 50 --seconds 2
  done
}

say "measuring hardware baselines"
for way in send uring; do
  probe "sockets-$way" sockets --by "$way" --connections 1000 --rate 20 \
    --bytes 204 --seconds "$(sized 3 1)"
done
start_node
load idle --scenario idle --connections 5000 --users 50 --seconds 27
probe disk-before disk --dir "$work" --seconds "$(sized 3 1)"
load send-1 --scenario send --connections 1 --window 1 --seconds 5
probe disk-after disk --dir "$work" --seconds "$(sized 3 1)"
load send-256 --scenario send --connections 32 --window 256 --seconds 8
stop_node
start_node --feed-days 0 # shows what the event feed costs
load send-no-feed --scenario send --connections 32 --window 256 --seconds 8
stop_node
start_node
load fanout-100 --scenario fanout --connections 100 --members 100 --seconds 6
load fanout-1000 --scenario fanout --connections 1000 --members 1000 \
  --users 100 --rate 20 --seconds 6
[ "${2:-}" != full ] || scenarios
kill -0 "$server" 2>/dev/null || {
  cat "$work/node.log" >&2
  fail "the node died under load"
}
# Skip the results table if CAUCUS_BENCH_RESULTS is set, because the full benchmark report prints it later.
[ -n "${CAUCUS_BENCH_RESULTS:-}" ] || python3 "$root/bench/report" table "$results"
