# shellcheck shell=bash
# Builds a preset of CMakePresets.json. Source lib.sh first.

# Installs missing dependencies, runs CMake if needed, and builds.
# Usage: build_preset quick|dev|release|tsan [words for install.sh]...
# If the array `targets` is set, builds only these targets.
build_preset() {
  local preset="$1" words=("${@:2}")
  case "$preset" in
    dev | quick | release) ;;
    tsan) words+=(tsan) ;;
    *) fail "unknown preset '$preset'; use quick, dev, release or tsan" ;;
  esac
  "$root/scripts/deps/install.sh" "${words[@]}"
  note_edited_files "$preset"
  configure_preset "$preset"
  say "building $preset"
  # One job per core and no more: a file that includes Beast takes over 1 GB.
  with_progress "$root/build/$preset/build.log" \
    ninja -j "$(nproc)" -C "$root/build/$preset" ${targets[@]+"${targets[@]}"} \
    || fail "building $preset failed; the errors are above"
}

# Adds the files that differ from the last commit to those that compile alone
# (cmake/layers.cmake). A new build folder has groups of files only.
note_edited_files() {
  local list="$root/build/$1/edited_files"
  [ -f "$list" ] || return 0
  {
    cat "$list"
    git_here diff --name-only --diff-filter=M HEAD -- '*.cpp'
  } 2>/dev/null | sort -u >"$list.new"
  if cmp -s "$list" "$list.new"; then rm "$list.new"; else mv "$list.new" "$list"; fi
}

# Ninja notices changes of CMake files, but not of CMakePresets.json.
configure_preset() {
  local preset="$1" dir="$root/build/$1"
  [ ! "$dir/build.ninja" -nt "$root/CMakePresets.json" ] || return 0
  mkdir -p "$dir"
  (cd "$root" && cmake --preset "$preset") >"$dir/configure.log" 2>&1 || {
    tail -n 20 "$dir/configure.log" >&2
    fail "CMake cannot configure $preset; the errors are above and in build/$preset/configure.log"
  }
}
