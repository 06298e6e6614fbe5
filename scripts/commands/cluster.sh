# shellcheck shell=bash
# ./dev cluster: builds caucusd, starts several nodes that find each other by
# multicast, prints the addresses of their pages, and stops all at the end.

count=3
data="${XDG_DATA_HOME:-$HOME/.local/share}/caucus-cluster"
declare -A running=() # process id -> name of the node
urls=()
pids=()
signalled=

read_arguments() {
  while [ $# -gt 0 ]; do
    case "$1" in
      -h | --help)
        echo "Usage: ./dev cluster [--release] [--nodes N] [--data DIR]; N is 1 to 9 (default: 3)"
        exit 0
        ;;
      --nodes | --data) [ $# -gt 1 ] || fail "$1 needs a value" ;;
      *) fail "unknown option '$1'; use --nodes N or --data DIR, and put --release first" ;;
    esac
    if [ "$1" = --nodes ]; then count="$2"; else data="$2"; fi
    shift 2
  done
  [[ "$count" =~ ^[1-9]$ ]] || fail "--nodes $count: use a number from 1 to 9"
}

# Writes a node's output to FILE, and shows its warnings and errors. Ignores
# Ctrl-C, so that FILE also has what the node says while it stops.
# Usage: watch_log NAME FILE
watch_log() {
  trap '' INT TERM
  local line
  while IFS= read -r line; do
    printf '%s\n' "$line" >>"$2"
    case "$line" in
      caucusd:* | *" warning "* | *" error "* | *" critical "*)
        printf '%s: %s\n' "$1" "$line" >&2
        ;;
    esac
  done
}

# Starts node NUMBER in its own folder. It keeps its ports from run to run, so
# that the other nodes find it and open pages reconnect. Node 1 creates the
# cluster.
start_node() {
  local name="node-$1" port links begins=()
  local dir="$data/$name"
  mkdir -p "$dir"
  [ -s "$dir/ports" ] || free_ports 2 >"$dir/ports"
  read -r port links <"$dir/ports"
  [ "$1" != 1 ] || begins=(--bootstrap)
  # A separate process group: Ctrl-C then reaches only this script, which sends
  # each node one signal.
  set -m
  "$root/build/$preset/caucusd" --data "$dir/data" \
    --listen "127.0.0.1:$port" --cluster-listen "127.0.0.1:$links" \
    --cluster-name "$cluster" ${begins[@]+"${begins[@]}"} \
    2> >(watch_log "$name" "$dir/log") &
  running[$!]="$name"
  pids+=("$!")
  set +m
  urls+=("http://127.0.0.1:$port")
}

# Removes nodes that have ended from the list, and reports each of them.
look_after() {
  local pid code
  for pid in "${!running[@]}"; do
    kill -0 "$pid" 2>/dev/null && continue
    wait "$pid" && code=0 || code=$?
    say "${running[$pid]} ended with exit code $code; its log is $data/${running[$pid]}/log"
    unset "running[$pid]"
  done
}

# Waits until all nodes are ready; fails after 60 s or if a node has ended.
await_ready() {
  local url end=$((SECONDS + 60))
  for url in "${urls[@]}"; do
    until curl -fs -m 2 -o /dev/null "$url/readyz"; do
      look_after
      [ -z "$signalled" ] && [ "${#running[@]}" = "$count" ] || return 1
      if [ "$SECONDS" -ge "$end" ]; then
        say "$url is not ready after 60 s; the logs are in $data"
        return 1
      fi
      sleep 0.1
    done
  done
}

# Waits until a signal arrives or a node ends. look_after reports a killed one,
# so the shell's own message about it is dropped.
await_end() {
  { wait -n "${!running[@]}" || true; } 2>/dev/null
  look_after
}

stop_nodes() {
  [ "${#running[@]}" = 0 ] || kill -TERM "${!running[@]}" 2>/dev/null || true
  while [ "${#running[@]}" -gt 0 ]; do
    await_end
  done
}

# Returns 1 if the cluster did not start.
run_cluster() {
  local cluster i lock code=0
  mkdir -p "$data"
  data="$(realpath "$data")"
  # The nodes inherit this lock, so it is held until the last one has ended.
  exec {lock}>"$data/lock"
  flock -n "$lock" || fail "another cluster uses $data; stop it, or choose another folder with --data"
  # The name is unique on this machine, so other clusters do not join.
  cluster="dev-$(printf '%s' "$data" | sha256sum | cut -c1-16)"
  trap 'signalled=1' INT TERM
  for i in $(seq "$count"); do
    start_node "$i"
  done
  if await_ready; then
    for i in "${!urls[@]}"; do
      say "node-$((i + 1)) is at ${urls[$i]}, process ${pids[$i]}"
    done
    say "Ctrl-C stops all nodes; data and logs are in $data"
    while [ -z "$signalled" ] && [ "${#running[@]}" -gt 0 ]; do
      await_end
    done
  elif [ -z "$signalled" ]; then
    code=1
  fi
  stop_nodes
  return "$code"
}

read_arguments "$@"
# shellcheck disable=SC2034 # build_preset reads it
targets=(caucusd)
build_preset "$preset"
run_cluster
