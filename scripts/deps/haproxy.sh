# shellcheck shell=bash
# Provides Debian's HAProxy for the test of docs/guides/cluster.md. Source lib.sh
# and packages.sh first.

# Unpacks the package into the cache, because installing it would start a service.
install_haproxy() {
  local dir="$caucus_cache/haproxy" work
  ! PATH="$dir/usr/sbin:$PATH" haproxy -v >/dev/null 2>&1 || return 0
  say "unpacking Debian's haproxy"
  update_apt
  work="$(mktemp -d -p "$caucus_cache/tmp")"
  (cd "$work" && apt-get -q -o APT::Sandbox::User=root download haproxy) \
    && apt_get satisfy -y --no-install-recommends "$(dpkg-deb -f "$work"/haproxy_*.deb Depends)" \
    && dpkg-deb -x "$work"/haproxy_*.deb "$dir" \
    || fail "apt-get could not get haproxy, see its errors above"
  rm -r "$work"
}
