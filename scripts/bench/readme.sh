#!/usr/bin/env bash
# Benchmarks Caucus and other servers in one run, and updates the results and the chart in
# docs/speed. Changes nothing if any benchmark fails. Run it on an idle machine.
#
# Usage: readme.sh [BUILD_DIR]       (default: build/release)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"

build="${1:-$root/build/release}"
for program in caucusd caucus caucus-redis caucus_rooms; do
  [ -x "$build/$program" ] || fail "$build/$program is missing; run: ./dev bench --readme"
done
CAUCUS_BENCH_RESULTS="$(mktemp -d)"
export CAUCUS_BENCH_RESULTS
trap 'rm -rf "$CAUCUS_BENCH_RESULTS"' EXIT

# Machine speed drifts over time, so the three cluster benchmarks run back to back.
"$root/scripts/bench/peers.sh" "$build" short ejabberd socketio jetstream \
  centrifugo caucus redis_chat_durable jetstream_3 jetstream_3_durable
"$root/scripts/bench/cluster.sh" "$build" short
python3 "$root/bench/report" readme "$CAUCUS_BENCH_RESULTS"
say "updated docs/speed/ after $SECONDS s"
