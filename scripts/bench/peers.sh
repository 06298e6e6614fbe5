#!/usr/bin/env bash
# Compares Caucus with other chat servers: the same generator drives the same
# room in each of them, one after the other. With 2 people, one message at a
# time shows the cost of an acknowledgement. 16 and 100 people send as fast as
# possible; 1000 people send 20 messages a second. JetStream with three replicas
# gets the load that cluster.sh gives to three nodes instead. The first run
# installs the other servers outside the tree. Takes about 4 minutes after that.
#
# Usage: peers.sh [BUILD_DIR [short] [PEER]...]    (default: build/release, all)
# short: only the rooms of 2 and 100 people.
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

# Measures one room; `shape` names it. Usage: room PEER SHAPE OPTIONS...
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
    node "$peers/node/jetstream.mjs" "$port" 5 "${pids[@]}" \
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
