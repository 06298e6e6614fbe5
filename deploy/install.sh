#!/usr/bin/env bash
# Installs Caucus behind Caddy on Debian 12 or 13, and prints the setup link.
# It is safe to run again. See docs/guides/install.md.
[ -n "$BASH_VERSION" ] || exec bash "$0" "$@"
set -euo pipefail
trap 'exit 130' INT # apt ignores Ctrl-C while it installs a package
here=$(dirname "$(realpath "$0")")
caddyfile=/etc/caddy/Caddyfile
config=/etc/caucus/caucus.conf
usage="Usage: $0 DOMAIN

Installs Caucus with HTTPS at DOMAIN, such as chat.example.org, which must resolve to this server.
Uses the caucus_*.deb beside this script. In a clone of the repository, builds that package first."

say() { printf '==> %s\n' "$*" >&2; }
fail() { printf 'error: %s\n' "$*" >&2 && exit 1; }
as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }
apt_get() { as_root env DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=600 "$@" >&2; }
apt_install() { apt_get install --no-install-recommends -o Dpkg::Options::=--force-confold "$@"; }

# Sets `package` to the .deb in DIRECTORY. Fails if there is none. Usage: find_package DIRECTORY
find_package() {
  local found=("$1"/caucus_*_"$(dpkg --print-architecture)".deb)
  [ ${#found[@]} = 1 ] || fail "keep only one of these packages: ${found[*]}"
  package=${found[0]}
  [ -f "$package" ]
}

# Prints an option's line, if Caucus is configured already. Usage: find_option NAME
find_option() { as_root grep -E "^\s*$1\s*=" "$config" 2>/dev/null || true; }

# Fails if the option is set to another value. Usage: require_option NAME VALUE
require_option() {
  local line
  line=$(find_option "$1")
  [[ -z "$line" || "$line" =~ =\ *[\"\']?"$2"/?([\"\'\ ]|$) ]] \
    || fail "$config has \`$line\`, but this script needs $2.
Change it there and in $caddyfile, and run this script again."
}

# Fails if anything but the systemd SERVICE listens on PORT. A second Caddy would share the port without
# an error, and take some of the first one's requests. Usage: require_port SERVICE PORT
require_port() {
  local pid other
  pid=$(as_root systemctl show --property MainPID --value "$1")
  other=$(as_root ss -Hltnp "sport = :$2" | grep -vF "pid=$pid," || true)
  [ -z "$other" ] || fail "$1.service needs port $2, but another program uses it: ${other##* }"
}

# Prints the site that the Caddyfile lacks, or nothing.
print_missing_site() {
  [[ "$(as_root sed -n "/^$domain {/,/^}/p" "$caddyfile")" == *"reverse_proxy $upstream"* ]] \
    || printf '\n%s {\n\treverse_proxy %s\n}\n' "$domain" "$upstream"
}

# Tries the site on a copy of the Caddyfile, in the same directory so that relative imports work.
# `caddy validate` would create other sites' log files as root, so this uses `caddy adapt`.
check_site() {
  local copy="$caddyfile.caucus" problem
  { as_root cat "$caddyfile" && print_missing_site; } | as_root sh -c 'umask 077 && cat >"$0"' "$copy"
  problem=$(as_root caddy adapt --adapter caddyfile --config "$copy" 2>&1 >/dev/null) && problem=
  as_root rm "$copy"
  [ -z "$problem" ] || fail "$caddyfile is unchanged, because Caddy rejects it with a site for $domain: $problem"
}

# A reload keeps other sites running. A site that cannot start would stop them at the next restart.
add_site() {
  local size
  size=$(as_root stat -Lc %s "$caddyfile")
  print_missing_site | as_root tee -a "$caddyfile" >/dev/null
  as_root timeout 60 systemctl reload-or-restart caddy && return
  as_root truncate -s "$size" "$caddyfile"
  fail "$caddyfile is unchanged, because Caddy cannot load the site. See \`sudo journalctl -u caddy\`"
}

# Connects locally, because some networks cannot reach their own public address. A valid certificate
# proves that the certificate authority has reached this server.
request() { curl -fsS --max-time 10 --noproxy '*' --resolve "$domain:443:127.0.0.1" "$url/$1"; }

wait_for_https() {
  local deadline=$((SECONDS + 90)) problem
  say "waiting up to 90 s for the certificate of $domain"
  until problem=$(request readyz 2>&1); do
    [ "$SECONDS" -lt "$deadline" ] || fail "Caucus is installed, but $url does not work yet.
Check that $address is this server's public address, and that ports 80 and 443 are open.
Then run this script again. The last error was: $problem
\`sudo journalctl -u caddy -u caucus --grep error\` shows more."
    sleep 1
  done
}

[[ "${1:-}" != @(-h|--help) ]] || { echo "$usage" && exit; }
[ $# = 1 ] || { echo "$usage" >&2 && exit 2; }
domain=${1,,} url="https://${1,,}" upstream=127.0.0.1:8080
[[ "$domain" =~ ^([a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]*$ ]] \
  || fail "'$1' is not a domain name. Give one like chat.example.org, without https:// or a port"
[ -d /run/systemd/system ] && command -v apt-get >/dev/null || fail "this script needs Debian with systemd"
find_package "$here" || [ -x "$here/../dev" ] \
  || fail "put the package for this machine, caucus_VERSION_$(dpkg --print-architecture).deb, into $here"
read -r address _ < <(getent ahosts "$domain") || fail "$domain does not resolve. Check its spelling and its DNS record"
as_root true || fail "run this script as root, or as a user who may use sudo"
require_option client-url "$url"
require_option listen "$upstream"

say "preparing Caddy for $domain, which resolves to $address"
apt_get update || true # an unrelated package source may be broken
apt_install ca-certificates curl iproute2
require_port caddy 80
require_port caddy 443
require_port caucus "${upstream#*:}"
command -v caddy >/dev/null || apt_install caddy # another build of Caddy may have plugins
as_root test -f "$caddyfile" || fail "Caddy is installed without $caddyfile, so this script cannot add a site"
check_site

if [ ! -f "$package" ]; then
  say "building the package, which takes a while and needs at least 3 GB of memory"
  "$here/../dev" package deb >&2
  find_package "$here/../build/packages"
fi
say "installing ${package##*/}"
apt_install "$package"
[ -n "$(find_option client-url)" ] || printf '\nclient-url = "%s"\n' "$url" | as_root tee -a "$config" >/dev/null
as_root systemctl restart caucus
add_site
as_root systemctl enable --quiet caucus caddy # either may have been installed and disabled
wait_for_https

server=$(request api/v1/register)
say "Caucus is running at $url"
if [[ "$server" == *'"setup"'* ]]; then
  say "open this link to create the operator account"
  as_root caucus admin setup-link
fi
