# shellcheck shell=bash
# ./dev check package image: tests the image and both Compose files with Podman.
. "$root/scripts/check/package/engine.sh"

# Without systemd, Podman does not schedule health checks.
health_of() { engine healthcheck run "$1" && echo healthy; }

start_podman
. "$root/scripts/check/package/compose.sh"
