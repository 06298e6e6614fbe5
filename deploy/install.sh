#!/usr/bin/env bash
# Installs Caucus behind Caddy on Debian 12 or 13, and prints the setup link.
# It is safe to run again. See docs/guides/install.md.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
caddyfile=/etc/caddy/Caddyfile
config=/etc/caucus/caucus.conf
usage="Usage: $0 DOMAIN

Installs Caucus with HTTPS at DOMAIN, such as chat.example.org, which must resolve to this server.
Uses the caucus_*.deb beside this script. In a clone of the repository, builds that package first."

say() { printf '==> %s\n' "$*" >&2; }
fail() { printf 'error: %s\n' "$*" >&2 && exit 1; }
as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }
apt_get() { as_root env DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=600 "$@"; }
apt_install() { apt_get install -y --no-install-recommends -o Dpkg::Options::=--force-confold "$@" >&2; }

# Prints an option's value, if Caucus is configured already. Usage: read_option NAME
read_option() { as_root sed -nE "s/^\s*$1\s*=\s*[\"']?([^\"' #]*).*/\1/p" "$config" 2>/dev/null || true; }

# Fails if another program than SERVICE listens on a PORT. Usage: require_ports SERVICE PORT...
require_ports() {
  local port
  ! systemctl --quiet is-active "$1" || return 0
  for port in "${@:2}"; do
    ! (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null \
      || fail "$1 needs port $port, but another program uses it. See \"Troubleshooting\" in docs/guides/install.md"
  done
}

check_server() {
  [ -d /run/systemd/system ] && command -v apt-get >/dev/null || fail "this script needs Debian with systemd"
  as_root true || fail "run this script as root, or as a user who may use sudo"
  require_ports caddy 80 443
  require_ports caucus 8080
  [[ "$(read_option client-url)" =~ ^("$url"/?)?$ && "$(read_option listen)" =~ ^(127\.0\.0\.1:8080)?$ ]] \
    || fail "$config has another client-url or listen address, which this script does not change"
}

# Sets `package` to the .deb in DIRECTORY. Fails if there is none. Usage: find_package DIRECTORY
find_package() {
  local found=("$1"/caucus_*_"$(dpkg --print-architecture)".deb)
  [ ${#found[@]} = 1 ] || fail "keep only one of these packages: ${found[*]}"
  package=${found[0]}
  [ -f "$package" ]
}

has_site() { as_root grep -qxF "$marker" "$caddyfile"; }
print_site() { printf '\n%s\n%s {\n\treverse_proxy 127.0.0.1:8080\n}\n' "$marker" "$domain"; }

# Tries the new site on a copy of the Caddyfile, in the same directory so that relative imports work.
# `caddy validate` would create other sites' log files as root, so this uses `caddy adapt`.
check_site() {
  local copy="$caddyfile.caucus" problem
  { as_root cat "$caddyfile" && print_site; } | as_root sh -c 'umask 077 && cat >"$0"' "$copy"
  problem=$(as_root caddy adapt --adapter caddyfile --config "$copy" 2>&1 >/dev/null) && problem=
  as_root rm "$copy"
  [ -z "$problem" ] || fail "$caddyfile is unchanged, because Caddy rejects it with a site for $domain: $problem"
}

# Connects locally, because some networks cannot reach their own public address. A valid certificate
# proves that the certificate authority has reached this server.
request() { curl -fsS --max-time 10 --noproxy '*' --resolve "$domain:443:127.0.0.1" "$url/$1"; }

wait_for_https() {
  local deadline=$((SECONDS + 90)) problem
  say "waiting for the certificate of $domain"
  until problem=$(request readyz 2>&1); do
    [ "$SECONDS" -lt "$deadline" ] || fail "Caucus is installed, but $url does not work yet ($problem).
Check that $domain resolves to this server, and that ports 80 and 443 are open.
\`sudo journalctl -u caddy -u caucus\` shows the cause. Then run this script again."
    sleep 1
  done
}

[[ "${1:-}" != @(-h|--help) ]] || { echo "$usage" && exit; }
[ $# = 1 ] || { echo "$usage" >&2 && exit 2; }
domain=${1,,}
[[ "$domain" =~ ^([a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]*$ ]] \
  || fail "'$1' is not a domain name. Give one like chat.example.org, without https:// or a port"
url="https://$domain"
marker="# Caucus at $domain, added by install.sh"

check_server
find_package "$here" || [ -x "$here/../dev" ] \
  || fail "put the package for this machine, caucus_VERSION_$(dpkg --print-architecture).deb, into $here"
say "installing Caddy"
# An unrelated package source may be broken, so errors here are not fatal.
apt_get update >&2 || true
apt_install caddy curl ca-certificates
has_site || check_site

if [ ! -f "$package" ]; then
  say "building the package, which takes a while and needs 3 GB of memory per core"
  "$here/../dev" package deb >&2
  find_package "$here/../build/packages"
fi
say "installing ${package##*/}"
apt_install "$package"
[ -n "$(read_option client-url)" ] || printf '\nclient-url = "%s"\n' "$url" | as_root tee -a "$config" >/dev/null
has_site || print_site | as_root tee -a "$caddyfile" >/dev/null
as_root systemctl restart caucus
# A reload keeps other sites running.
as_root systemctl reload-or-restart caddy
wait_for_https

if [[ "$(request api/v1/register)" == *'"setup"'* ]]; then
  say "open this link to create the operator account"
  as_root caucus admin setup-link
else
  say "Caucus is running at $url"
fi
