# shellcheck shell=bash
# ./dev simple: builds caucus-redis, starts a Redis for it, prints the address
# of the page, and stops both at the end.

data="${XDG_DATA_HOME:-$HOME/.local/share}/caucus-simple"
pids=()
signalled=

# Starts a program in a process group of its own: Ctrl-C then reaches only this
# script, which stops the chat before its Redis.
start() {
  set -m
  "$@" &
  pids+=("$!")
  set +m
}

# Debian's redis-server package starts a service on the default port. The same
# program is in redis-tools, and becomes a server by this name.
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
    say "Redis has port $port: redis-cli -p $port; its data is in $data"
    start "$root/build/$preset/caucus-redis" --redis "127.0.0.1:$port" "$@" 2> >(announce)
    # The first one to end stops the other.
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
