# shellcheck shell=bash
# Checks the .deb against Debian's policy.

lintian --allow-root --fail-on error "$deb"

# Skip the hardening check for a custom CAUCUSD, because only the release build is hardened.
if [ -z "${CAUCUSD:-}" ]; then
  for symbol in __stack_chk_fail printf_chk; do
    grep -qa "$symbol" <(dpkg-deb --fsys-tarfile "$deb" | tar -xO --wildcards '*bin/caucusd') \
      || fail "caucusd is not hardened: it lacks $symbol"
  done
fi
