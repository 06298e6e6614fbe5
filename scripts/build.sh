# shellcheck shell=bash
# Builds a preset of CMakePresets.json. Source lib.sh first.
. "$root/scripts/container.sh"

# Installs missing dependencies, runs CMake if needed, and builds. If the array `targets` is set,
# builds only those targets.
# Usage: build_preset PRESET [INSTALL_SH_ARGUMENT]...
build_preset() {
  install_dependencies "$@"
  record_edited_sources "$1"
  configure_preset "$1"
  compile "$1" ${targets[@]+"${targets[@]}"}
}

# On a system that cannot build Caucus, reruns ./dev in a container instead of returning.
# Usage: install_dependencies PRESET [INSTALL_SH_ARGUMENT]...
install_dependencies() {
  local preset="$1" code=0
  shift
  case "$preset" in
    quick | plain | dev | release) ;;
    tsan | clang | coverage | fuzz | tidy | arm64) set -- "$@" "$preset" ;;
    *) fail "unknown preset '$preset'; use quick, plain, dev, release, tsan, clang, coverage, fuzz or arm64" ;;
  esac
  [ -z "${DEV_ENGINE:-}" ] || continue_in_container "$@"
  "$root/scripts/deps/install.sh" "$@" || code=$?
  [ "$code" != "$unsuitable_system" ] || continue_in_container "$@"
  [ "$code" = 0 ] || exit "$code"
  [ "$preset" != arm64 ] || "$root/scripts/deps/arm64_sysroot.sh" "$root/build/arm64/sysroot"
}

# Usage: compile PRESET [TARGET]...
compile() {
  say "building $*"
  # Ninja would start more jobs than cores, which only costs memory.
  with_progress "$root/build/$1/build.log" ninja -j "$(nproc)" -C "$root/build/$1" "${@:2}" \
    || fail "building $1 failed; the errors are above"
}

# Passes a list of files to CMake (see cmake/unity.cmake). An unchanged list is not written again,
# because each write reruns CMake. Usage: save_build_list PRESET NAME [FILE]...
save_build_list() {
  local file="$root/build/$1/$2.txt" text
  text=$(printf '%s\n' "${@:3}" | sort -u)
  mkdir -p "$root/build/$1"
  [ "$text" = "$(cat "$file" 2>/dev/null)" ] || echo "$text" >"$file"
}

# Takes the source files with uncommitted changes out of their unity groups. They stay out after a
# commit, because returning recompiles the group. Each separate file slows down the build after a
# header edit, so at the limit the committed files return, and further files stay in their groups.
# Usage: record_edited_sources PRESET
record_edited_sources() {
  [ "$1" = quick ] || return 0
  local limit=8 uncommitted all
  # Without a Git repository, no file counts as edited.
  mapfile -t uncommitted < <({
    git_here diff --name-only --diff-filter=d HEAD -- '*.cpp' ':!tests'
    git_here ls-files --others --exclude-standard -- '*.cpp' ':!tests'
  } 2>/dev/null)
  mapfile -t all < <(printf '%s\n' "${uncommitted[@]}" \
    | cat - "$root/build/$1/edited_sources.txt" 2>/dev/null | sort -u | grep .)
  if [ ${#all[@]} -le "$limit" ]; then
    save_build_list "$1" edited_sources "${all[@]}"
  elif [ ${#uncommitted[@]} -le "$limit" ]; then
    save_build_list "$1" edited_sources "${uncommitted[@]}"
  fi
}

# Reruns CMake if CMakePresets.json or CAF_ROOT changed, which Ninja does not detect.
configure_preset() {
  local preset="$1" dir="$root/build/$1"
  local caf="CAF_ROOT:PATH=${CAF_ROOT:+$(realpath -m "$CAF_ROOT")}"
  if [ "$dir/build.ninja" -nt "$root/CMakePresets.json" ] \
    && grep -qxF "$caf" "$dir/CMakeCache.txt"; then
    return 0
  fi
  mkdir -p "$dir"
  (cd "$root" && cmake --preset "$preset" "-D$caf") >"$dir/configure.log" 2>&1 || {
    rm -f "$dir/build.ninja" # so that the next run configures again
    tail -n 20 "$dir/configure.log" >&2
    fail "CMake cannot configure $preset; the errors are above and in build/$preset/configure.log"
  }
}
