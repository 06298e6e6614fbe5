# shellcheck shell=bash
# Starts and stops the other chat servers. Source lib.sh and scripts/bench/common.sh first. start_NAME DIRECTORY starts a
# server that keeps its files in DIRECTORY, adds its processes to `pids`, and sets `port` and `dialect`. It fails if the
# server is not installed. bench/peers/README.md lists the features that each server lacks.
# shellcheck disable=SC2034 # dialect is for those that source this file

peers="$caucus_cache/peers"
debian="$peers/debian"
# Prints the library folders of the unpacked Debian packages. A function,
# because they may not exist yet when this file is sourced.
peer_libraries() { echo "$debian"/usr/lib/*-linux-gnu; }
pids=()

# Starts PROGRAM in the background; its output goes to the file LOG.
# Usage: run_peer LOG PROGRAM ARGS...
run_peer() {
  local log="$1"
  shift
  LD_LIBRARY_PATH="$(peer_libraries)" "$@" >"$log" 2>&1 &
  pids+=($!)
}

await_port() {
  local end=$((SECONDS + 60))
  until (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; do
    kill -0 "${pids[-1]}" 2>/dev/null && [ "$SECONDS" -lt "$end" ] || return 1
    sleep 0.1
  done
}

stop_peer() {
  [ "${#pids[@]}" = 0 ] || kill -TERM "${pids[@]}" 2>/dev/null || true
  [ "${#pids[@]}" = 0 ] || wait "${pids[@]}" 2>/dev/null || true
  pids=()
}

# Usage: start_redis DIR PORT yes|no        yes: Redis syncs every write
start_redis() {
  [ -x "$debian/usr/bin/redis-server" ] || return 1
  run_peer "$1/redis.log" "$debian/usr/bin/redis-server" --port "$2" \
    --bind 127.0.0.1 --dir "$1" --save '' --appendonly "$3" --appendfsync always
  await_port "$2"
}

# Usage: start_on_node PROGRAM DIR
start_on_node() {
  local redis
  read -r port redis < <(free_ports 2)
  [ -e "$peers/node/.done" ] && command -v node >/dev/null || return 1
  start_redis "$2" "$redis" no || return 1
  run_peer "$2/node.log" node "$peers/node/$1" "$port" "$redis"
  await_port "$port"
}

start_socketio() { dialect=socketio && start_on_node socketio.mjs "$1"; }

# Usage: start_caucus_redis DIR yes|no      yes: Redis syncs every write
start_caucus_redis() {
  local redis
  dialect=caucus
  read -r port redis < <(free_ports 2)
  [ -x "$build/caucus-redis" ] && start_redis "$1" "$redis" "$2" || return 1
  run_peer "$1/chat.log" "$build/caucus-redis" --listen "127.0.0.1:$port" \
    --redis "127.0.0.1:$redis" --connections-per-user 0 \
    --user-commands-per-second 0
  await_ready "$port" "${pids[-1]}" "$1/chat.log"
}
start_redis_chat() { start_caucus_redis "$1" no; }
start_redis_chat_durable() { start_caucus_redis "$1" yes; }

start_centrifugo() {
  dialect=centrifugo
  [ -x "$peers/bin/centrifugo" ] || return 1
  port="$(free_ports 1)"
  sed "s/@port@/$port/" "$root/bench/peers/centrifugo.json" >"$1/config.json"
  run_peer "$1/centrifugo.log" "$peers/bin/centrifugo" -c "$1/config.json"
  await_port "$port"
}

start_nats() {
  local plain
  dialect="${2:-nats}"
  [ -x "$peers/bin/nats-server" ] || return 1
  read -r port plain < <(free_ports 2)
  cat >"$1/nats.conf" <<CONF
listen: "127.0.0.1:$plain"
websocket { listen: "127.0.0.1:$port", no_tls: true }
jetstream { store_dir: "$1/streams" }
CONF
  run_peer "$1/nats.log" "$peers/bin/nats-server" -c "$1/nats.conf"
  await_port "$port"
}
start_jetstream() { start_nats "$1" jetstream; }

# Starts three servers. Usage: start_jetstream_cluster DIR SYNC_INTERVAL
start_jetstream_cluster() {
  local ports i
  [ -x "$peers/bin/nats-server" ] && [ -x "$peers/bin/jetstream" ] || return 1
  read -ra ports < <(free_ports 6)
  for i in 0 1 2; do
    port="${ports[i]}"
    cat >"$1/nats-$i.conf" <<CONF
server_name: "n$i"
listen: "127.0.0.1:$port"
jetstream { store_dir: "$1/streams-$i", sync_interval: "$2" }
cluster {
  name: "bench"
  listen: "127.0.0.1:${ports[i + 3]}"
  routes: [$(printf '"nats://127.0.0.1:%s", ' "${ports[@]:3}")]
}
CONF
    run_peer "$1/nats-$i.log" "$peers/bin/nats-server" -c "$1/nats-$i.conf"
    await_port "$port" || return 1
  done
}
start_jetstream_3() { start_jetstream_cluster "$1" 2m; }
start_jetstream_3_durable() { start_jetstream_cluster "$1" always; }

start_ejabberd() {
  local erlang="$debian/usr/lib/erlang"
  dialect=xmpp
  [ -x "$debian/usr/sbin/ejabberdctl" ] || return 1
  port="$(free_ports 1)"
  sed "s/@port@/$port/" "$root/bench/peers/ejabberd.yml" >"$1/ejabberd.yml"
  # Starts ejabberd as ejabberdctl would, but from the unpacked package. Sets no Erlang node name, because that would
  # leave the epmd daemon running.
  run_peer "$1/erlang.log" env ROOTDIR="$erlang" BINDIR="$(echo "$erlang"/erts-*/bin)" \
    EMU=beam PROGNAME=erl ERL_LIBS="$(peer_libraries)" HOME="$1" \
    EJABBERD_CONFIG_PATH="$1/ejabberd.yml" EJABBERD_LOG_PATH="$1/ejabberd.log" \
    ERL_CRASH_DUMP="$1/crash" \
    "$(echo "$erlang"/erts-*/bin/erlexec)" +K true +P 250000 -noinput \
    -mnesia dir "\"$1/db\"" -s ejabberd
  await_port "$port"
}
