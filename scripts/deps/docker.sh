# shellcheck shell=bash
# Provides Debian's Docker and Compose v2 for ./dev check package. Source lib.sh first.
. "$root/scripts/deps/conda.sh"
. "$root/scripts/deps/packages.sh"

# Puts dockerd, docker and docker-compose on PATH. Only unpacks Debian's packages, because installing
# them would start a daemon that changes the host's network, or replace another Docker installation.
use_docker() {
  local dir="$caucus_cache/docker" package
  if [ ! -d "$dir" ]; then
    say "unpacking Debian's Docker"
    update_apt
    rm -rf "$dir.new"
    mkdir -p "$dir.new"
    # Debian 13 has a separate package for the CLI.
    for package in docker.io containerd $(keep_offered docker-cli); do
      (cd "$dir.new" && apt-get -q -o APT::Sandbox::User=root download "$package" && dpkg-deb -x ./*.deb . && rm ./*.deb)
    done
    mv "$dir.new" "$dir"
  fi
  use_conda_packages docker-compose=2.40.1
  PATH="$dir/usr/sbin:$dir/usr/bin:$PATH"
}
