#!/usr/bin/env bash
# Tests that Caucus builds and runs on a fresh machine. Creates a temporary minimal Debian chroot,
# clones the committed tree into it, and runs a command as an unprivileged user with sudo. Requires
# root, debootstrap and a Debian mirror. Tests that need network namespaces or mounts are skipped
# unless the command is `sudo ./dev test`.
#
# Usage: clean_root_test.sh [--suite bookworm|trixie] [--with-cache DIR]
#                           [--keep] [smoke | COMMAND ARGS...]
#   COMMAND       by default, the smoke test and then ./dev test
#   smoke         start ./dev run, and check that it serves the web client
#   --with-cache  keep built dependencies and ccache in DIR, which is chowned to the test user
#   --keep        do not delete the chroot
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/deps/apt_mirror.sh"

suite=bookworm
cache=
keep=
while [ $# -gt 0 ]; do
  case "$1" in
    --suite) suite="$2"; shift 2 ;;
    --with-cache) mkdir -p "$2"; cache="$(cd "$2" && pwd)"; shift 2 ;;
    --keep) keep=1; shift ;;
    *) break ;;
  esac
done

# Creates the chroot with the host's mirror, apt settings and CA certificates, which a proxy may
# require.
make_root() {
  local mirror
  mirror=$(find_apt_mirror)
  [ -n "$mirror" ] || fail "apt has no Debian mirror configured"
  say "creating a minimal Debian $suite chroot"
  debootstrap --variant=minbase --include=sudo "$suite" "$1" "$mirror" >"$1.log" 2>&1 \
    || { tail -n 20 "$1.log" >&2; fail "debootstrap failed"; }
  apt-config dump Acquire >"$1/etc/apt/apt.conf.d/90machine"
  cp /etc/resolv.conf "$1/etc/resolv.conf"
  echo "127.0.0.1 localhost $(uname -n)" >"$1/etc/hosts" # normally written by the Debian installer
  chroot "$1" useradd --create-home --uid 1000 ann
  echo 'ann ALL=(ALL) NOPASSWD: ALL' >"$1/etc/sudoers.d/ann"
  mkdir -p "$1/usr/local/share/ca-certificates" "$1/home/ann/.cache"
  find /usr/local/share/ca-certificates -name '*.crt' \
    -exec cp -t "$1/usr/local/share/ca-certificates/" {} +
  git clone -q --no-hardlinks "$root" "$1/home/ann/caucus"
  chown -R 1000:1000 "$1/home/ann" ${cache:+"$cache"}
}

# This script runs in private namespaces, so its mounts and processes disappear when it exits.
# Deleting the chroot therefore cannot follow a bind mount to the host's files.
inside='
  set -e
  mount --bind "$1" "$1" # ip netns requires / to be a mount point
  mount --rbind /dev "$1/dev"
  mount -t tmpfs tmpfs "$1/dev/shm"
  mount -t proc proc "$1/proc"
  [ -z "$2" ] || mount --bind "$2" "$1/home/ann/.cache"
  dir="$1"
  shift 2
  exec chroot --userspec=1000:1000 "$dir" /usr/bin/env -i HOME=/home/ann PATH=/usr/bin:/bin \
    ${NODE_EXTRA_CA_CERTS:+NODE_EXTRA_CA_CERTS="$NODE_EXTRA_CA_CERTS"} \
    /bin/sh -c "cd /home/ann/caucus && exec \"\$@\"" sh "$@"'

run_inside() {
  unshare --mount --pid --fork --kill-child bash -c "$inside" bash "$dir" "$cache" "$@"
}

# The chroot shares the host's network, so the smoke test uses a non-default port.
smoke='
  ./dev run --listen 127.0.0.1:18080 > /tmp/run.log 2>&1 &
  run=$!
  until grep -q "Caucus is running at" /tmp/run.log; do
    kill -0 $run 2>/dev/null || { cat /tmp/run.log; exit 1; }
    sleep 1
  done
  curl -fsS http://127.0.0.1:18080/ | grep -qi "<!doctype html"
  curl -fsS -o /dev/null -d "{\"user\":\"ann\",\"password\":\"a long password\"}" \
    http://127.0.0.1:18080/api/v1/register
  kill -TERM $run
  wait $run
  echo "smoke test passed: web client, registration and graceful shutdown"'

[ "$(id -u)" = 0 ] || fail "clean_root_test.sh requires root"
command -v debootstrap >/dev/null || fail "debootstrap is missing; apt-get install debootstrap"
work="$(mktemp -d)"
dir="$work/root"
[ -n "$keep" ] || trap 'rm -rf --one-file-system "$work"' EXIT
make_root "$dir"
say "running in the chroot: ${*:-./dev run, then ./dev test}"
case "$*" in
  "") set -- bash -ec "$smoke; ./dev test" ;;
  smoke) set -- bash -ec "$smoke" ;;
esac
code=0
run_inside "$@" || code=$?
[ -z "$keep" ] || say "the chroot is kept in $dir"
exit "$code"
