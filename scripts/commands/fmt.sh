# shellcheck shell=bash
# ./dev fmt [FILE]...: formats the given C++, JavaScript and Python files, or all of them.

. "$root/scripts/lint/tools.sh"

# Other versions of clang-format produce a different layout.
require_clang_format() {
  command -v clang-format-14 >/dev/null \
    || fail "C++ was not formatted: that needs clang-format 14, which only Debian 12 packages"
}

if [ $# = 0 ]; then
  biome format --write
  ruff format
  require_clang_format
  cxx_files | xargs -0 -r -n 100 -P "$(nproc)" clang-format-14 -i
fi
for file in "$@"; do
  [ -f "$file" ] || fail "no such file: $file"
  case "$file" in
    *.[chi]pp | *.[ch]) require_clang_format && clang-format-14 -i "$file" ;;
    *.[jt]s | *.[jt]sx | *.[cm]js) biome format --write "$(realpath "$file")" ;;
    *.py) ruff format "$(realpath "$file")" ;;
    *) fail "cannot format $file: only C++, JavaScript, TypeScript and Python are supported" ;;
  esac
done
