#!/usr/bin/env bash
# Measures history reads, startup time and throughput of a node with a large database, for docs/internals/scaling.md.
# The data is written directly through the storage layer. Takes several minutes and 6 GB of disk.
#
# Usage: growth.sh [BUILD_DIR [short] [MESSAGES]...]     (default: 100 k, 1 M, 10 M)
#   short  skip the throughput benchmarks, which have to wait for the search index
# There is one conversation per ten messages, and the longest holds a tenth of all messages.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/common.sh"
is_short=false
[ "${2:-}" != short ] || { is_short=true && shift; }
sizes=("${@:2}")
[ "${#sizes[@]}" != 0 ] || sizes=(100000 1000000 10000000)

finish() {
  stop_node
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

# Populates the data directory, or reads history pages from it. Usage: fill MESSAGES OPTIONS...
fill() {
  "$build/caucus_fill" --data "$work/data" --conversations "$(($1 / 10))" \
    --messages "$1" --long-one "$(($1 / 10))" --users "$(sized 10000 10)" "${@:2}" >/dev/null
}

# Applies the same load that load.sh applies to an empty node, for comparison.
load() {
  generate "$caucus" load --url "ws://127.0.0.1:$port" --server-pid "$server" \
    --user-prefix fill --json "$results/$1.json" "${@:2}" || echo "    $1: caucus load reported errors"
}

milliseconds() { date +%s%3N; }

# caucus_fill writes faster than RocksDB compacts, and builds no search index. Waits for the node to finish
# both, which shows as CPU usage below a tenth of a core.
await_idle() {
  local before now=-10 end=$((SECONDS + 3600))
  while before="$now" && now="$(awk '{ print $14 + $15 }' "/proc/$server/stat")" \
    && ((now - before >= 10)); do
    [ "$SECONDS" -lt "$end" ] || fail "the node was still busy after an hour"
    sleep 1
  done
}

# Measures a node that stores this many messages. Usage: measure MESSAGES
measure() {
  local began bytes times=()
  say "$1 messages in $(($1 / 10)) conversations"
  start_node
  stop_node
  fill "$1" --json "$results/fill-$1.json"
  say "reading 50-message history pages from a conversation of $(($1 / 10)) messages"
  fill "$1" --pages "$(sized 20000 10)" --json "$results/pages-$1.json"
  say "measuring startup time"
  for _ in 1 2 3; do
    stop_node
    bytes="$(du -sb "$work/data" | cut -f1)"
    began="$(milliseconds)"
    start_node
    times+=($(($(milliseconds) - began)))
  done
  if ! "$is_short"; then
    say "waiting for compactions and the search index, then measuring throughput"
    await_idle
    load "full-history-$1" --scenario history --conv g:1 --depth "$(($1 / 10))" --users 2 \
      --connections 2 --window 1 --seconds 3
    load "full-send-$1" --scenario send --connections 32 --window 256 --seconds 4
  fi
  stop_node
  printf '{"ready_ms": [%s], "bytes": %s}\n' "$(IFS=,; echo "${times[*]}")" \
    "$bytes" >"$results/start-$1.json"
  rm -rf "$work/data"
}

for size in "${sizes[@]}"; do measure "$size"; done
[ -n "${CAUCUS_BENCH_RESULTS:-}" ] || python3 "$root/bench/report" table "$results"
