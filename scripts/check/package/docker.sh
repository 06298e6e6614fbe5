# shellcheck shell=bash
# ./dev check package docker: tests the image and both Compose files with Docker and Compose v2.
. "$root/scripts/check/package/engine.sh"

health_of() { engine inspect --format '{{.State.Health.Status}}' "$1"; }

# Podman builds the released image. An imported tarball replaces the stages that compile.
docker_builds_the_last_stage_of_the_dockerfile() {
  mkdir -p "$engine_dir"/unpacked/{empty,tarball}
  tar -xf "$tarball" -C "$engine_dir/unpacked/tarball"
  tar -cC "$engine_dir/unpacked" . | engine import - unpacked >/dev/null
  sed -n '/^FROM scratch/,$p' "$root/Dockerfile" | engine build --quiet --tag built - >/dev/null
  engine run --detach --publish 127.0.0.1:8080:8080 --volume built:/var/lib/caucus built >/dev/null
  wait_until on_host curl -fsS http://127.0.0.1:8080/readyz
}

start_docker
expect_output '^v?2\.' docker-compose version --short
. "$root/scripts/check/package/compose.sh"
run_test docker_builds_the_last_stage_of_the_dockerfile
