# shellcheck shell=bash
# Boots a minimal Debian with systemd in an offline container. Source assert.sh first.
. "$root/scripts/deps/apt_mirror.sh"

# Prints the Debian releases to test: the host's, and Debian 13. Releases older than the host's lack the C library
# version that the .deb needs.
list_suites() {
  (. /etc/os-release && printf '%s\n' "$VERSION_CODENAME" trixie | uniq)
}

# Usage: make_bare_root SUITE DIRECTORY
make_bare_root() {
  local mirror
  mirror=$(find_apt_mirror)
  [ -n "$mirror" ] || fail "apt has no Debian mirror configured"
  say "creating a minimal Debian $1 root file system (first run only)"
  apt-config dump Acquire >"$work/apt.conf"
  rm -rf --one-file-system "$2.new"
  unshare --mount mmdebstrap --quiet --variant=minbase --include=systemd-sysv,dbus \
    --aptopt="$work/apt.conf" --dpkgopt=force-unsafe-io "$1" "$2.new" "$mirror"
  echo "127.0.0.1 localhost" >"$2.new/etc/hosts" # normally written by the Debian installer
  mv "$2.new" "$2"
}

# Downloads packages into a root file system's apt cache, using the host's apt and its mirror
# configuration. Usage: download_into DIRECTORY PACKAGE...
download_into() {
  local apt=(apt-get -qq -o "Dir=$1" -o "Dir::State::status=$1/var/lib/dpkg/status"
    -o APT::Sandbox::User=root -c "$work/no-hooks.conf")
  local download=(install --download-only --no-install-recommends "${@:2}")
  echo '#clear APT::Update;' >"$work/no-hooks.conf"
  "${apt[@]}" "${download[@]}" >/dev/null 2>&1 && return
  "${apt[@]}" update
  "${apt[@]}" "${download[@]}"
}

# Creates a minimal root file system in which the PACKAGEs can be installed offline.
# Usage: copy_bare_root SUITE DIRECTORY PACKAGE...
copy_bare_root() {
  local bare="$caucus_cache/roots/$1"
  mkdir -p "${bare%/*}"
  {
    flock 9
    [ -d "$bare" ] || make_bare_root "$1" "$bare"
    download_into "$bare" "${@:3}"
    cp -a "$bare" "$2"
  } 9>"$bare.lock"
}

# Debian 13 needs cgroup v2 at /sys/fs/cgroup, but the host may mount it elsewhere.
# shellcheck disable=SC2016 # the inner shell expands these
start_container='
  echo $$ >"$1/cgroup.procs"
  mount --bind "${1%/*}" /sys/fs/cgroup
  mount -t tmpfs tmpfs /run
  exec systemd-nspawn --quiet --boot --register=no --keep-unit --private-network \
    --link-journal=no --console=read-only --directory="$2"'

# Boots a fresh container in the directory $machine, with the .deb in /root. The .deb and the
# PACKAGEs can be installed offline, without recommended packages.
# Usage: boot_machine bookworm|trixie [PACKAGE]...
boot_machine() {
  machine="$work/$1"
  copy_bare_root "$1" "$machine" "$deb" "${@:2}"
  cp "$deb" "$machine/root/"
  echo 'APT::Install-Recommends "false";' >"$machine/etc/apt/apt.conf.d/90offline"
  machine_cgroup=$(mktemp -d -p "$(findmnt -fn -t cgroup2 -o TARGET)" caucus-XXXXXX)
  chmod 755 "$machine_cgroup"
  unshare --mount sh -ec "$start_container" sh "$machine_cgroup" "$machine" >"$machine.log" 2>&1 &
  machine_nspawn=$!
  trap 'show_machine_logs; stop_machine' EXIT
  wait_until pgrep -x -P "$machine_nspawn" systemd
  machine_init=$(pgrep -x -P "$machine_nspawn" systemd)
  wait_until in_machine systemctl is-active multi-user.target
}

# Runs a command as root in the container.
in_machine() {
  nsenter --target "$machine_init" --all env -i -C /root HOME=/root LANG=C.UTF-8 \
    PATH=/usr/sbin:/usr/bin DEBIAN_FRONTEND=noninteractive "$@"
}

# Runs a host command in the container's network namespace, so the container needs no test tools.
in_machine_network() {
  nsenter --target "$machine_init" --net "$@"
}

show_machine_logs() {
  tail -n 5 "$machine.log" >&2
  [ -z "${machine_init:-}" ] || in_machine journalctl --no-pager -n 30 >&2 || true
}

stop_machine() {
  trap - EXIT
  kill "$machine_nspawn" && wait "$machine_nspawn" || true
  machine_init=
  find "$machine_cgroup" -depth -type d -delete
  rm -rf --one-file-system "$machine"
}
