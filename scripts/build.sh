# shellcheck shell=bash
# Builds a preset of CMakePresets.json. Source lib.sh first.
. "$root/scripts/container.sh"

# Installs missing dependencies, runs CMake if needed, and builds. If the array `targets` is set,
# builds only those targets.
# Usage: build_preset PRESET [INSTALL_SH_ARGUMENT]...
build_preset() {
  local preset="$1" code=0
  shift
  case "$preset" in
    quick | plain | dev | release) ;;
    tsan | clang | tidy | arm64) set -- "$@" "$preset" ;;
    *) fail "unknown preset '$preset'; use quick, plain, dev, release, tsan, clang or arm64" ;;
  esac
  [ -z "${DEV_ENGINE:-}" ] || continue_in_container "$@"
  "$root/scripts/deps/install.sh" "$@" || code=$?
  [ "$code" != "$unsuitable_system" ] || continue_in_container "$@"
  [ "$code" = 0 ] || exit "$code"
  [ "$preset" != arm64 ] || "$root/scripts/deps/arm64_sysroot.sh" "$root/build/arm64/sysroot"
  configure_preset "$preset"
  say "building $preset"
  # Ninja would start more jobs than cores, which only costs memory.
  with_progress "$root/build/$preset/build.log" \
    ninja -j "$(nproc)" -C "$root/build/$preset" ${targets[@]+"${targets[@]}"} \
    || fail "building $preset failed; the errors are above"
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
