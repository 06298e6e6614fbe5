# shellcheck shell=bash
# Shared setup for the WebSocket benchmarks. Creates a work directory on the disk under test, and
# sets `build`, `caucus`, `work` and `results`. Source lib.sh first.

build="$(realpath "${1:-$root/build/release}")"
caucus="$build/caucus"
for program in "$build/caucusd" "$caucus"; do
  [ -x "$program" ] || fail "$program is missing; run: ./dev build release"
done
# The benchmarks that measure backups set their own destination.
export CAUCUS_BACKUP_TO=none
# Avoid /tmp, which is often a tmpfs: syncs must reach a real disk.
mkdir -p "${CAUCUS_BENCH_DIR:-$build}"
work="$(mktemp -d "${CAUCUS_BENCH_DIR:-$build}/bench-XXXXXX")"
# Each run writes a file NAME.json here. Without CAUCUS_BENCH_RESULTS the files
# are removed with `work`.
# shellcheck disable=SC2034 # used by the scripts that source this file
results="${CAUCUS_BENCH_RESULTS:-$work}"
# Unexport these variables, which caucusd would treat as options.
export -n CAUCUS_BENCH_RESULTS CAUCUS_BENCH_DIR
# Each connection needs a file descriptor, and the usual soft limit is only 1024.
ulimit -n "$(ulimit -Hn)"

# Disable the rate limits, which the load generator would exceed, and let it register its users.
# shellcheck disable=SC2034 # used by the scripts that source this file
no_limits=(--connections-per-user 0 --commands-per-second 0
  --user-commands-per-second 0 --registration open)

# Whether this is the smoke test, ./dev check bench.
is_smoke_test() { [ -n "${CAUCUS_TEST_SMOKE:-}" ]; }

# Prints the second argument in a smoke test, otherwise the first. Usage: sized NORMAL SMOKE_TEST
sized() { if is_smoke_test; then echo "$2"; else echo "$1"; fi; }

# Runs a load generator. In a smoke test, caps the load parameters and exits on failure.
# Usage: generate PROGRAM ARGUMENT...
generate() {
  is_smoke_test || { "$@"; return; }
  local -A caps=([--seconds]="${smoke_seconds:-1}" [--connections]=4 [--members]=4 [--users]=4
    [--window]=4 [--rate]=20 [--depth]=100)
  local word cap="" line=()
  for word; do
    [ -z "$cap" ] || word=$((word < cap ? word : cap))
    line+=("$word")
    cap="${caps[$word]:-}"
  done
  "${line[@]}" || fail "command failed: ${line[*]}"
}

# Waits until a node is ready. Fails after 60 s, or if the node exits.
# Usage: await_ready PORT PID LOG
await_ready() {
  local end=$((SECONDS + 60))
  until curl -fs -o /dev/null "http://127.0.0.1:$1/readyz"; do
    kill -0 "$2" 2>/dev/null && [ "$SECONDS" -lt "$end" ] || {
      cat "$3" >&2
      fail "the node exited or was not ready within 60 s; its log is above"
    }
    sleep 0.05
  done
}

# Starts a node on $work/data with the given options. Sets `server` (its PID) and `port`.
server=""
start_node() {
  port="$(free_ports 1)"
  "$build/caucusd" --data "$work/data" --listen "127.0.0.1:$port" \
    "${no_limits[@]}" --log-level warn "$@" >"$work/node.log" 2>&1 &
  server=$!
  await_ready "$port" "$server" "$work/node.log"
}
stop_node() {
  [ -n "$server" ] || return 0
  kill -TERM "$server" 2>/dev/null || true
  wait "$server" 2>/dev/null || true
  server=""
}
