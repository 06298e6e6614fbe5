# shellcheck shell=bash
# Checks the .deb against Debian's policy.

lintian --allow-root --fail-on error "$deb"

dpkg-deb --extract "$deb" "$work/lint"
while IFS=: read -r page link; do
  [ -e "${page%/*}/${link#](}" ] || fail "${page#"$work"/lint} links to the missing file ${link#](}"
done < <(grep -rHoE --include='*.md' '\]\(\.\./[^)#]+' "$work/lint")

# Skip the hardening check for a custom CAUCUSD, because only the release build is hardened.
if [ -z "${CAUCUSD:-}" ]; then
  for symbol in __stack_chk_fail printf_chk; do
    grep -qa "$symbol" <(dpkg-deb --fsys-tarfile "$deb" | tar -xO --wildcards '*bin/caucusd') \
      || fail "caucusd is not hardened: it lacks $symbol"
  done
  caf=$(sed -n 's/^CAF_DIR:PATH=//p' "$programs/CMakeCache.txt")
  grep -qa __stack_chk_fail "$caf"/../../libcaf_io.* || fail "the CAF in $caf is not hardened"
fi
