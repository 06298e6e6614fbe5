# shellcheck shell=bash
# Builds CAF 0.18.7 from source, once: Debian stable has no version that is new
# enough. Source lib.sh and apt_private.sh first.

caf_version=0.18.7
# Of the unpacked files (see hash_files), because an archive may be packed anew.
caf_files_sha256=1496ac09ff37772d8289db76ccd08c40ffd2720aaf9d97ce4c75907a07f2bc73
caf_upstream=https://github.com/actor-framework/actor-framework/archive/refs/tags/$caf_version.tar.gz

# Builds CAF, or its variant for the thread sanitizer, if it is missing and
# CAF_ROOT does not name an installed CAF. Usage: install_caf [tsan]
install_caf() {
  [ -z "${CAF_ROOT:-}" ] || return 0
  local name="caf-$caf_version${1:+-$1}" stamp
  # cmake/caf_unity.cmake raises the files that matter to -O2.
  local flags=(-DCMAKE_BUILD_TYPE=Release "-DCMAKE_CXX_FLAGS_RELEASE=-Og -DNDEBUG")
  if [ "${1:-}" = tsan ]; then
    # Without an instrumented CAF the thread sanitizer cannot see how actors
    # pass messages on, and reports races that do not exist.
    flags=(-DCMAKE_BUILD_TYPE=RelWithDebInfo "-DCMAKE_CXX_FLAGS=-fsanitize=thread -g1 -w")
  fi
  flags+=(-DBUILD_SHARED_LIBS=OFF
    -DCMAKE_INSTALL_LIBDIR=lib -DCAF_LOG_LEVEL=QUIET -DCAF_ENABLE_TESTING=OFF
    -DCAF_ENABLE_EXAMPLES=OFF -DCAF_ENABLE_TOOLS=OFF)
  stamp="$name $ID-$VERSION_ID $(dpkg --print-architecture) ${flags[*]}"
  stamp+=" $(grep -v '^#' "$root/cmake/caf_unity.cmake" | cksum)"
  [ "$(cat "$caucus_cache/$name/.stamp" 2>/dev/null)" != "$stamp" ] || return 0
  fetch_caf "$caucus_cache/tmp/$name/source"
  say "building CAF $caf_version${1:+ ($1)}, once: about a minute on 2 cores"
  build_caf "$name" "${flags[@]}"
  printf '%s\n' "$stamp" >"$caucus_cache/$name/.stamp"
  say "CAF is in $caucus_cache/$name"
}

# Unpacks CAF's source into FOLDER, from the first archive that has the right
# files. That archive stays in the cache. Usage: fetch_caf FOLDER
fetch_caf() {
  local archive="$caucus_cache/archives/caf-$caf_version.tar.gz" origin
  if [ -f "$archive" ] && unpack_caf "$archive" "$1"; then
    return 0
  fi
  mkdir -p "${archive%/*}"
  for origin in debian upstream; do
    say "fetching the source of CAF $caf_version from $origin"
    if "fetch_caf_from_$origin" "$archive.new" && unpack_caf "$archive.new" "$1"; then
      mv "$archive.new" "$archive"
      return 0
    fi
  done
  rm -f "$archive.new"
  fail "cannot get the source of CAF $caf_version; check the network and run this again. Or save any archive of that release as $archive, or set CAF_ROOT to an installed CAF $caf_version"
}

# Fails unless ARCHIVE has one folder with exactly the files of the release.
# Usage: unpack_caf ARCHIVE FOLDER
unpack_caf() {
  rm -rf "$2"
  mkdir -p "$2"
  tar -xf "$1" -C "$2" --strip-components=1 --no-same-owner --exclude=.git \
    && [ "$(hash_files "$2")" = "$caf_files_sha256" ] && return 0
  say "this archive does not have the files of CAF $caf_version and is not used: $1"
  rm -rf "$2"
  return 1
}

# Prints one SHA-256 of the names and contents of all files in FOLDER. Times,
# owners and modes do not count. A link or a device changes the hash.
hash_files() (
  cd "$1" || exit
  {
    find . ! -type d ! -type f
    find . -type f -print0 | LC_ALL=C sort -z | xargs -0 -r sha256sum
  } | sha256sum | cut -d' ' -f1
)

# Debian has CAF only in experimental, and only until a newer version arrives.
fetch_caf_from_debian() {
  local work="$caucus_cache/tmp/caf-download"
  apt_private_setup experimental deb-src experimental || return 1
  rm -rf "$work"
  mkdir -p "$work"
  (cd "$work" && apt_private experimental source -q --download-only --tar-only \
    "actor-framework=$caf_version-1~exp1") || return 1
  mv "$work"/*.orig.tar.* "$1" && rm -rf "$work"
}

fetch_caf_from_upstream() {
  curl -fL --retry 3 -o "$1" "$caf_upstream"
}

# Builds below tmp/ and moves the result at the end, so that an interrupted
# build leaves no incomplete library behind.
build_caf() {
  local name="$1" work="$caucus_cache/tmp/$1" log="$caucus_cache/tmp/$1.log"
  shift
  rm -rf "$work/build" "$work/stage"
  # -w: new compilers print hundreds of harmless warnings about CAF.
  # Options that do not change what we link belong here, not into the stamp: a
  # new stamp makes every machine build CAF again.
  CXXFLAGS=-w cmake -G Ninja -S "$work/source" -B "$work/build" \
    "-DCMAKE_INSTALL_PREFIX=$caucus_cache/$name" \
    "-DCMAKE_PROJECT_INCLUDE=$root/cmake/caf_unity.cmake" \
    -DCAF_ENABLE_OPENSSL_MODULE=OFF "$@" >"$log" 2>&1 \
    || { tail -n 40 "$log" >&2; fail "CMake cannot configure CAF; the errors are above and in $log"; }
  with_progress "$log" ninja -j "$(nproc)" -C "$work/build" || fail "CAF does not compile; the errors are above"
  DESTDIR="$work/stage" ninja -C "$work/build" install >>"$log" 2>&1 \
    || fail "CAF was built but cannot be installed; the errors are in $log"
  rm -rf "${caucus_cache:?}/$name"
  mv "$work/stage$caucus_cache/$name" "$caucus_cache/$name"
  rm -rf "$work" "$log"
}
