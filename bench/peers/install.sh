#!/usr/bin/env bash
# Downloads the other chat servers for the comparison benchmarks into Caucus's cache directory. Debian
# packages are only unpacked, so that no service starts and the machine stays unchanged. A second run is
# instant. If a server cannot be fetched, the script reports it and continues.
#
# Usage: install.sh           Prints nothing if everything is there.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
peers="$caucus_cache/peers"
mkdir -p "$peers"

# Prints the packages to unpack: the servers, and the dependencies that this
# machine lacks. apt-get simulates an installation on a machine without any
# package. The servers and Erlang are listed even if they are installed, so that
# all their parts have the same version.
packages_to_unpack() {
  apt-get -s -o Dir::State::status=/dev/null install --no-install-recommends \
    redis-server ejabberd | awk '/^Inst/ { print $2 }' \
    | while read -r package; do
      case "$package" in
        erlang* | ejabberd | redis*) echo "$package" ;;
        *)
          dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null \
            | grep -q '^installed' || echo "$package"
          ;;
      esac
    done
}

install_debian() {
  [ ! -e "$peers/debian/.done" ] || return 0
  say "fetching redis and ejabberd from Debian"
  local work="$peers/tmp" package
  rm -rf "$work" "$peers/debian"
  mkdir -p "$work/root"
  # shellcheck disable=SC2046 # one word per package
  (cd "$work" && apt-get download -q $(packages_to_unpack)) >"$peers/apt.log" 2>&1 \
    || { tail -n 5 "$peers/apt.log" >&2; return 1; }
  for package in "$work"/*.deb; do dpkg-deb -x "$package" "$work/root"; done
  touch "$work/root/.done"
  mv "$work/root" "$peers/debian"
  rm -rf "$work"
}

install_npm() {
  cp "$root"/bench/peers/*.mjs "$peers/node/"
  ! cmp -s "$root/bench/peers/package.json" "$peers/node/.done" || return 0
  say "fetching socket.io and the redis client from npm"
  cp "$root/bench/peers/package.json" "$peers/node/"
  (cd "$peers/node" && npm install --ignore-scripts --no-package-lock --no-audit \
    --no-fund --loglevel=error >/dev/null)
  cp "$root/bench/peers/package.json" "$peers/node/.done"
}

# Builds a server once; Centrifugo takes about ten minutes on one core. Usage:
# install_go PROGRAM MODULE@VERSION
install_go() {
  [ ! -x "$peers/bin/$1" ] || return 0
  command -v go >/dev/null || { echo "    skipping $1: Go is not installed"; return 0; }
  say "building $1 (first run only; takes several minutes)"
  GOBIN="$peers/bin" go install -trimpath -ldflags '-s -w' "$2" >"$peers/go.log" 2>&1 \
    || { tail -n 5 "$peers/go.log" >&2; echo "    skipping $1: it does not build"; }
}

mkdir -p "$peers/node"
install_debian || echo "    skipping redis and ejabberd: apt-get could not fetch them, see $peers/apt.log"
install_npm || echo "    skipping the servers that run on Node: npm could not install their packages"
install_go centrifugo github.com/centrifugal/centrifugo/v6@v6.9.1
# Debian's NATS is too old for `sync_interval`.
install_go nats-server github.com/nats-io/nats-server/v2@v2.15.4
# JetStream's load generator. Go's build cache makes a second run quick.
[ ! -x "$peers/bin/nats-server" ] || go build -C "$root/bench/peers/jetstream" -o "$peers/bin/jetstream"
