#!/usr/bin/env bash
# Compares Caucus with other chat servers, using the same load generator and room sizes:
#   2 users           one message at a time, to measure acknowledgement latency
#   16 and 100 users  maximum throughput
#   1000 users        20 messages per second
# JetStream with three replicas gets the load from cluster.sh instead. The first run installs the
# other servers outside the source tree. The benchmark itself takes about 4 minutes.
#
# Usage: peers.sh [BUILD_DIR [short] [PEER]...]    (default: build/release, all)
#   short  only the rooms with 2 and 100 users
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/common.sh"
. "$root/bench/peers/servers.sh"

finish() {
  stop_peer
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

start_caucus() {
  dialect=caucus
  port="$(free_ports 1)"
  run_peer "$1/node.log" "$build/caucusd" --data "$1/data" \
    --listen "127.0.0.1:$port" --log-level warn "${no_limits[@]}"
  await_ready "$port" "${pids[-1]}" "$1/node.log"
}

# Benchmarks one room. SHAPE labels the result. Usage: room PEER SHAPE OPTIONS...
room() {
  local pid watched=()
  for pid in "${pids[@]}"; do watched+=(--server-pid "$pid"); done
  generate timeout 120 "$build/caucus_rooms" --url "ws://127.0.0.1:$port" \
    --dialect "$dialect" "${watched[@]}" --json "$results/room-$1-$2.json" "${@:3}" \
    || {
      echo "    $1, $2: caucus_rooms failed; the server's log ends with:"
      tail -n 5 "$work/$1"/*.log
    }
}

# Usage: measure PEER
measure() {
  if [[ "$1" = jetstream_3* ]]; then
    "$peers/bin/jetstream" "$port" 5 "${pids[@]}" \
      | tee "$results/replicas-$1.json" || echo "    $1: the load failed"
    return 0
  fi
  # The largest room comes last: some servers stay busy for long after it.
  room "$1" 2 --connections 2 --window 1 --seconds 2
  "$is_short" || room "$1" 16 --connections 16 --window 256 --seconds 3
  room "$1" 100 --connections 100 --window 256 --seconds 4
  "$is_short" || room "$1" 1000 --connections 1000 --rate 20 --seconds 4
}

is_smoke_test || "$root/bench/peers/install.sh"
is_short=false
[ "${2:-}" != short ] || { is_short=true && shift; }
peers_wanted=("${@:2}")
[ "${#peers_wanted[@]}" != 0 ] || peers_wanted=(caucus redis_chat redis_chat_durable
  socketio centrifugo nats jetstream jetstream_3 jetstream_3_durable ejabberd)
for peer in "${peers_wanted[@]}"; do
  say "$peer"
  mkdir -p "$work/$peer"
  if "start_$peer" "$work/$peer"; then
    measure "$peer"
  else
    echo "    $peer: skipped, because it is not installed or does not start; its log ends with:"
    tail -n 3 "$work/$peer"/*.log 2>/dev/null || true
  fi
  stop_peer
done
[ -n "${CAUCUS_BENCH_RESULTS:-}" ] || python3 "$root/bench/report" table "$results"
