# shellcheck shell=bash
# ./dev check package image: tests both Compose files, with Podman in place of the Docker daemon.
. "$root/scripts/check/package/visitors.sh"

# Runs Podman in private namespaces. It then cannot affect the host's ports, firewall or images, and
# all containers exit with it.
start_podman() {
  mkdir "$work/containers"
  # Podman's default ulimits are higher than some machines allow.
  printf '%s\n' '[containers]' 'default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]' \
    '[engine]' 'runtime = "runc"' 'cgroup_manager = "cgroupfs"' 'events_logger = "file"' \
    'lock_type = "file"' '[network]' "network_config_dir = \"$work/networks\"" >"$work/containers.conf"
  export CONTAINERS_CONF="$work/containers.conf" DOCKER_HOST="unix://$work/podman.sock"
  # shellcheck disable=SC2016 # the inner shell expands these
  unshare --net --pid --mount-proc --kill-child bash -ec '
    mount -t tmpfs tmpfs /run
    mount --bind --mkdir "$0" /var/lib/containers
    ip link set lo up
    podman system service --time=0 "$DOCKER_HOST" & wait' "$work/containers" >"$work/podman.log" 2>&1 &
  podman_unshare=$!
  trap stop_podman EXIT
  wait_until test -S "$work/podman.sock"
  podman_init=$(pgrep -P "$podman_unshare")
}

stop_podman() {
  [ $? = 0 ] || { tail "$work/podman.log" && compose logs --tail 15; } >&2 || true
  on_host podman rm --all --force --time 0 >/dev/null || true
  kill -KILL "${podman_init:-$podman_unshare}"
  wait "$podman_unshare" 2>/dev/null || true
}

on_host() { nsenter --target "$podman_init" --net --pid --mount "$@"; }

# Runs Docker Compose, and shows its stderr only on failure.
compose() {
  docker-compose "$@" </dev/null 2>"$work/compose.log" || ! cat "$work/compose.log" >&2
}

# These helpers take a Compose service name.
container_of() { on_host podman ps -aq --filter "label=com.docker.compose.service=$1"; }
admin_at() { on_host podman exec "$(container_of "$1")" caucus admin "${@:2}"; }
is_healthy() { on_host podman healthcheck run "$(container_of "$1")"; }
setup_link_of() { compose logs "$1" | grep -o 'http\S*#setup=\S*'; }

visit_again() {
  wait_until on_host curl -fsS "http://127.0.0.1:$1/readyz"
  on_host "${visit[@]}" again "http://127.0.0.1:$1"
}

the_image_has_its_version_and_licences() {
  on_host podman load --quiet --input "$image" >/dev/null
  expect_output "$version" on_host podman run --rm "localhost/caucus:$version" --version
  expect_output rocksdb on_host ls "$(on_host podman image mount localhost/caucus)/opt/caucus/share/doc/caucus/licenses"
}

one_node_is_healthy_and_not_root() {
  compose up -d
  wait_until is_healthy caucus
  expect_output '^ *65532$' on_host ps -C caucusd -o uid=
  wait_until setup_link_of caucus
  on_host "${visit[@]}" first "$(setup_link_of caucus)"
}

a_node_that_hangs_is_unhealthy() {
  compose kill -s STOP
  expect_error 'unhealthy|timeout' is_healthy caucus
  compose kill -s CONT
}

the_data_outlives_the_container() {
  compose stop
  expect_output '^0$' on_host podman inspect --format '{{.State.ExitCode}}' "$(container_of caucus)"
  compose down
  compose up -d
  visit_again 8080
}

a_backup_is_restored() {
  local backup=/var/lib/caucus/backups/monday
  admin_at caucus backup --dir "$backup" >/dev/null
  admin_at caucus backup verify --from "$backup" >/dev/null
  compose down
  compose run --rm -T --entrypoint caucus caucus admin restore --from "$backup" \
    --data /var/lib/caucus/restored >/dev/null
  CAUCUS_FOLDER=restored compose up -d
  visit_again 8080
  expect_output data=/var/lib/caucus/restored compose logs
  compose down
}

is_cluster_whole() { [[ "$(admin_at n1 status)" = *"survives the failure of 1 node"* ]]; }

three_nodes_survive_one_node_failure() {
  on_host podman run --rm --entrypoint caucus localhost/caucus admin secret >"$work/cluster.secret"
  compose up -d
  wait_until is_cluster_whole
  on_host "${visit[@]}" first "$(admin_at n1 setup-link --url http://127.0.0.1:8081 | grep -o 'http\S*#setup=\S*')"
  compose kill n1
  wait_until is_healthy n2
  wait_until visit_again 8082
}

three_new_containers_find_each_other_again() {
  compose down
  compose up -d
  wait_until is_cluster_whole
  visit_again 8083
}

start_podman
export COMPOSE_FILE="$packages/compose.yaml"
run_test the_image_has_its_version_and_licences
run_test one_node_is_healthy_and_not_root
run_test a_node_that_hangs_is_unhealthy
run_test the_data_outlives_the_container
run_test a_backup_is_restored
# The Compose file expects cluster.secret in its own directory.
cp "$packages/compose.cluster.yaml" "$work/"
COMPOSE_FILE="$work/compose.cluster.yaml"
run_test three_nodes_survive_one_node_failure
run_test three_new_containers_find_each_other_again
