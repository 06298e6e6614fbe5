#!/usr/bin/env bash
# Measures durable sends through a local three-node cluster (see the results in docs/internals/scaling.md). Waits for
# rebalancing to finish, runs `caucus load` against one node, and kills another node under load. Then measures a single
# node as the baseline.
#
# Usage: cluster.sh [BUILD_DIR [short | full]]       (default: build/release)
#   short  measure only the sends on three nodes
#   full   also measure 2 and 5 nodes, and the connection capacity of 3 (4 minutes more)
# CAUCUS_BENCH_DIR sets the parent of the data directories, and thus the disk to measure.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/common.sh"

nodes=()
ports=() # client ports, followed by cluster ports
links=()
stop_nodes() {
  local pid
  for pid in "${nodes[@]}"; do kill -TERM "$pid" 2>/dev/null || true; done
  for pid in "${nodes[@]}"; do wait "$pid" 2>/dev/null || true; done
  nodes=()
}
finish() {
  stop_nodes
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

# Prints the total bytes sent over cluster links, from TCP statistics. Both ends of each link are
# local, so both directions are counted.
link_bytes() {
  ss -tinH state established 2>/dev/null | python3 -c '
import re, sys
ports = set(sys.argv[1:])
total, ours = 0, False
for line in sys.stdin:
    if not line[:1].isspace():
        ours = not ports.isdisjoint(re.findall(r":(\d+)\b", line))
    if ours:
        total += sum(map(int, re.findall(r"\bbytes_sent:(\d+)", line)))
print(total)' "${links[@]}"
}

# Starts COUNT nodes. Sets `ports`, and `port` to that of the first node.
start_nodes() {
  local count="$1" i
  # shellcheck disable=SC2207 # numbers
  ports=($(free_ports $((2 * count))))
  port="${ports[0]}"
  links=("${ports[@]:count}")
  for ((i = 0; i < count; ++i)); do
    "$build/caucusd" --data "$work/$count-$i" --listen "127.0.0.1:${ports[i]}" \
      --cluster-listen "127.0.0.1:${ports[i + count]}" \
      --cluster-name "$(basename "$work")-$count" --log-level warn "${no_limits[@]}" \
      --bootstrap-expect "$count" --node "$i" >"$work/$count-$i.log" 2>&1 &
    nodes+=($!)
  done
}

# Waits until replicas and leaders are balanced. Tolerates the health warning that a two-node
# cluster always has.
# Usage: await_settled COUNT
await_settled() {
  local end=$((SECONDS + 180)) response
  until response="$("$caucus" admin status --url "http://127.0.0.1:$port" \
    --data "$work/$1-0" --json 2>/dev/null || [ $? = 1 ])" && python3 -c '
import json, sys
all, count = json.loads(sys.argv[1]), int(sys.argv[2])
nodes = all["nodes"]
placed = 65 * min(count, 3)
sys.exit(all["unsettled"] != 0 or len(nodes) != count
         or sum(n["replicas"] for n in nodes) < placed
         or min(n["leaders"] for n in nodes) < 45 // count)' "$response" "$1"; do
    [ "$SECONDS" -lt "$end" ] || {
      cat "$work"/*.log >&2
      fail "the cluster did not finish rebalancing within 180 s; the logs are above, the last status is: $response"
    }
    sleep 0.5
  done
}

# Runs one scenario, and continues even if it fails. Usage: load NAME OPTIONS...
load() {
  local pid watched=()
  for pid in "${nodes[@]}"; do watched+=(--server-pid "$pid"); done
  say "$1: ${*:2}"
  generate "$caucus" load --url "ws://127.0.0.1:$port" --scenario send \
    ${watched[@]+"${watched[@]}"} --user-prefix bench "${@:2}" \
    --json "$results/$1.json" || echo "    $1: caucus load reported errors"
}

# Kills a node under load. The maximum acknowledgement latency is the failover time.
kill_one() {
  local victim="${nodes[1]}" watched=("${nodes[@]}") talk
  nodes=()
  smoke_seconds=9 load "cluster-kill" --connections 32 --rate 200 --seconds 9 --read-back \
    2>"$work/kill.log" &
  talk=$!
  # Wait for the second progress line, which falls inside the measurement. The preceding user
  # registration takes a variable time.
  until [[ "$(grep -cs acknowledged "$work/kill.log")" -ge 2 ]]; do
    kill -0 "$talk" 2>/dev/null || fail "the load generator exited before the node was killed: $(cat "$work/kill.log")"
    sleep 0.1
  done
  kill -KILL "$victim"
  wait "$talk"
  nodes=("${watched[@]}")
}

# Opens as many connections as the file descriptor limit allows. The limit applies per process, so each node gets
# its own load generator.
crowd() {
  local i talks=() each=19000
  say "connections: $((each * ${#nodes[@]}))"
  for i in "${!nodes[@]}"; do
    generate "$caucus" load --url "ws://127.0.0.1:${ports[i]}" --scenario idle \
      --connections "$each" --users 50 --seconds 2 --server-pid "${nodes[i]}" \
      --user-prefix "crowd$i" --json "$work/crowd-$i.json" >"$work/crowd-$i.log" &
    talks+=($!)
  done
  for i in "${talks[@]}"; do wait "$i" || cat "$work"/crowd-*.log; done
  python3 - "$work"/crowd-*.json >"$results/idle-$((each * ${#nodes[@]})).json" <<'PY'
import json, sys
parts = [json.load(open(name)) for name in sys.argv[1:]]
bytes = sum(part["rss_bytes_per_session"] for part in parts) / len(parts)
print(json.dumps({
    "good": all(part["good"] for part in parts),
    "rss_bytes_per_session": bytes,
    "server": {"rss_bytes": sum(part["server"]["rss_bytes"] for part in parts)},
}))
PY
}

# Measures a cluster of COUNT nodes. Usage: measure COUNT
measure() {
  say "nodes: $1"
  start_nodes "$1"
  await_settled "$1"
  load "cluster-$1-paced" --connections 32 --rate 5500 --seconds "$seconds"
  local before
  before="$(link_bytes)"
  load "cluster-$1-many" --connections 32 --window 256 --seconds "$seconds"
  echo "{\"bytes\": $(($(link_bytes) - before))}" >"$results/cluster-$1-links.json"
}

seconds=8
[ -z "${2:-}" ] || seconds=5
measure 3
if [ "${2:-}" != short ]; then
  load cluster-3-one --connections 1 --window 1 --seconds 5
  generate "$caucus" probe disk --dir "$work" --seconds 3 >"$results/disk-cluster.json"
  kill_one
  stop_nodes
  measure 1
fi
stop_nodes
if [ "${2:-}" = full ]; then
  start_nodes 3
  await_settled 3
  crowd
  stop_nodes
  for count in $(sized "2 5" ""); do
    measure "$count"
    stop_nodes
  done
fi
[ -n "${CAUCUS_BENCH_RESULTS:-}" ] || python3 "$root/bench/report" table "$results"
