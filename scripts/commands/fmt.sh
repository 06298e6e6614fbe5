# shellcheck shell=bash
# ./dev fmt [FILE]...: formats the given C++ files, or all of them. Uses only
# clang-format 14, because other versions format differently.

"$root/scripts/deps/install.sh" format
command -v clang-format-14 >/dev/null || fail "clang-format 14 is not installed, and only Debian 12 has a package of it"
if [ $# -gt 0 ]; then
  clang-format-14 -i "$@"
else
  cxx_files | xargs -0 -r clang-format-14 -i
fi
