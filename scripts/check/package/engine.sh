# shellcheck shell=bash
# Runs Podman or Docker in private namespaces. The engine then has no network access, cannot affect
# the host's ports, firewall or images, and all containers exit with it.

engine_dir=$(mktemp -d -p "$work")
engine_cgroup="caucus-${engine_dir##*.}"
export DOCKER_HOST="unix://$engine_dir/socket" DOCKER_CONFIG="$engine_dir/client"
unset DOCKER_CONTEXT DOCKER_TLS_VERIFY
mkdir "$DOCKER_CONFIG"
echo '{}' >"$DOCKER_CONFIG/config.json" # Podman requires this file

# Runs a command in the engine's namespaces.
on_host() { nsenter --target "$engine_init" --net --pid --mount "$@"; }
# Runs the engine's CLI.
engine() { on_host "$engine_name" "$@"; }

# Mounts an empty directory at STATE_DIR, which only the engine sees.
# Usage: start_engine NAME STATE_DIR COMMAND...
start_engine() {
  engine_name="$1"
  mkdir "$engine_dir/state"
  # shellcheck disable=SC2016 # the inner shell expands these
  unshare --net --mount --pid --fork --mount-proc --kill-child bash -ec '
    mount -t tmpfs tmpfs /run
    mount --bind --mkdir "$0" "$1"
    ip link set lo up
    "${@:2}" & wait' "$engine_dir/state" "${@:2}" >"$engine_dir/log" 2>&1 &
  engine_unshare=$!
  trap stop_engine EXIT
  wait_until test -S "$engine_dir/socket"
  engine_init=$(pgrep -P "$engine_unshare")
  wait_until engine ps
}

stop_engine() {
  local code=$? container
  [ "$code" = 0 ] || tail "$engine_dir/log" >&2
  for container in $(engine ps -aq); do
    [ "$code" = 0 ] || engine logs --tail 15 "$container" >&2 || true
    engine rm --force "$container" >/dev/null || true
  done
  kill -KILL "${engine_init:-$engine_unshare}" || true
  wait "$engine_unshare" 2>/dev/null || true
  find /sys/fs/cgroup/{,*/}"$engine_cgroup" -depth -type d -delete 2>/dev/null || true
}

start_podman() {
  export CONTAINERS_CONF="$engine_dir/containers.conf"
  # Podman's default ulimits are higher than some machines allow.
  printf '%s\n' '[containers]' 'default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]' \
    '[engine]' 'runtime = "runc"' 'cgroup_manager = "cgroupfs"' 'events_logger = "file"' \
    'lock_type = "file"' '[network]' "network_config_dir = \"$engine_dir/networks\"" >"$CONTAINERS_CONF"
  start_engine podman /var/lib/containers podman system service --time=0 "$DOCKER_HOST"
}

start_docker() {
  . "$root/scripts/deps/docker.sh"
  use_docker
  start_engine docker /etc/docker dockerd --host "$DOCKER_HOST" --data-root "$engine_dir/data" \
    --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent "/$engine_cgroup" --init-path /usr/bin/tini-static
}
