#!/usr/bin/env bash
# Starts the marketplace with a temporary Caucus node, whose data is deleted on exit.
# Usage: start.sh DIR, where DIR contains the caucusd and caucus binaries.
set -euo pipefail
programs="$(realpath "${1:?pass the directory that contains caucusd, or run: ./dev marketplace}")"
cd "$(dirname "${BASH_SOURCE[0]}")"
root="$(cd ../.. && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/deps/node.sh"

install_npm_packages "$PWD"
npm run --silent build
python="$("$root/scripts/deps/python.sh")"

data="$(mktemp -d)"
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$data"' EXIT
address="127.0.0.1:$(free_ports 1)"
export PORT="${PORT:-3000}" CAUCUS_URL="http://$address" CAUCUS_KEY ASSISTANT_KEY
"$programs/caucusd" --data "$data/node" --listen "$address" \
  --registration closed --allow-origin "http://127.0.0.1:$PORT" \
  --allow-origin "http://localhost:$PORT" --webhook-private 2>"$data/log" &
until curl --silent --fail --noproxy '*' --output /dev/null "$CAUCUS_URL/readyz"; do
  kill -0 $! 2>/dev/null || fail "the node did not start: $(cat "$data/log")"
  sleep 0.2
done
say "the node's log is $data/log"
CAUCUS_KEY="$("$programs/caucus" admin key add shop --role service --data "$data/node" --url "$CAUCUS_URL")"
ASSISTANT_KEY="$("$programs/caucus" admin key add assistant --role member --data "$data/node" --url "$CAUCUS_URL")"
"$python" shop.py &
wait -n
