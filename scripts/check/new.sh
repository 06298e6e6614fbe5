# shellcheck shell=bash
# ./dev check new: runs clang-tidy and the type checkers on the files that were added after release
# 1.2.0. Older files get none of these checks. Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check new"
. "$root/scripts/lint/tools.sh"
. "$root/scripts/deps/previous_release.sh"
last_unchecked_commit=2b878bcdbe92239c97d2c262adc5c0dccdff5bc1
require_commit "$last_unchecked_commit"
cd "$root" || exit 1

# Prints the new files that match these Git pathspecs. A file that was only moved is not new.
new_files() {
  {
    git_here diff --name-only --find-renames --diff-filter=A "$last_unchecked_commit" | sort \
      | comm -12 - <(git_here ls-files -- "$@" | sort)
    git_here ls-files --others --exclude-standard -- "$@"
  } | sort -u
}

tests=(':!tests' ':!*/tests/*' ':!*_test.*')
mapfile -t cxx < <(new_files '*.cpp' '*.hpp')
mapfile -t python < <(new_files '*.py' "${tests[@]}")
mapfile -t javascript < <(new_files '*.js' '*.mjs' '*.cjs' "${tests[@]}")

failed=()
say "mypy: ${#python[@]} files"
[ ${#python[@]} = 0 ] || mypy --strict --follow-imports=silent --cache-dir "$root/build/mypy" "${python[@]}" || failed+=(mypy)
say "tsc: ${#javascript[@]} files"
node scripts/lint/check_types.mjs "${javascript[@]}" || failed+=(tsc)
say "clang-tidy: ${#cxx[@]} files"
install_dependencies tidy
configure_preset lint
ninja -C build/lint build.ninja >/dev/null # follows changes to the CMake files
python3 scripts/lint/tidy_files.py build/lint "$caucus_cache/tidy" "${cxx[@]}" || failed+=(clang-tidy)
[ ${#failed[@]} = 0 ] || fail "new code has problems, see above: ${failed[*]}"
say "the new code has passed"
