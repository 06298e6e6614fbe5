# shellcheck shell=bash
# ./dev simple: builds caucus-redis, runs it with a private Redis, and prints the web client's URL.
# Stops both on exit.

data="${XDG_DATA_HOME:-$HOME/.local/share}/caucus-simple"
pids=()
signalled=

# Starts a command in its own process group. Ctrl-C then reaches only this script, which stops
# caucus-redis before Redis.
start() {
  set -m
  "$@" &
  pids+=("$!")
  set +m
}

# Avoids Debian's redis-server package, which starts a system service. redis-tools contains the same
# binary, which acts as a server when argv[0] is redis-server.
redis_server() {
  exec -a redis-server redis-check-rdb "$@"
}

await_redis() {
  local end=$((SECONDS + 30))
  until [ "$(redis-cli -p "$1" ping 2>/dev/null)" = PONG ]; do
    kill -0 "${pids[0]}" 2>/dev/null && [ "$SECONDS" -lt "$end" ] && [ -z "$signalled" ] || return 1
    sleep 0.1
  done
}

# Usage: run_simple [options of caucus-redis]
run_simple() {
  local port code=0 i
  mkdir -p "$data"
  port="$(free_ports 1)"
  trap 'signalled=1' INT TERM
  start redis_server --port "$port" --bind 127.0.0.1 --dir "$data" --appendonly yes --logfile "$data/redis.log"
  if await_redis "$port"; then
    say "Redis is running (connect with: redis-cli -p $port); its data is in $data"
    start "$root/build/$preset/caucus-redis" --redis "127.0.0.1:$port" "$@" 2> >(announce)
    # When either process exits, stop the other.
    [ -n "$signalled" ] || { wait -n "${pids[@]}" || code=$?; } 2>/dev/null
  else
    say "Redis did not start; its log is $data/redis.log"
    code=1
  fi
  for ((i = ${#pids[@]} - 1; i >= 0; --i)); do
    kill -TERM "${pids[i]}" 2>/dev/null || true
    while kill -0 "${pids[i]}" 2>/dev/null; do
      { wait "${pids[i]}" || true; } 2>/dev/null
    done
  done
  [ -n "$signalled" ] || return "$code"
}

# shellcheck disable=SC2034 # build_preset reads it
targets=(caucus-redis)
build_preset "$preset" redis
run_simple "$@"
