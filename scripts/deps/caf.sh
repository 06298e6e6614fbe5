# shellcheck shell=bash
# Builds CAF 0.18.7 from source, once: Debian stable has no version that is new
# enough. Source lib.sh and apt_private.sh first.

caf_version=0.18.7
caf_archive_sha256=d5c3abe8fd67a729aab1baeece10367637d903ba335f4c79378bcadfbcd34552
caf_upstream=https://github.com/actor-framework/actor-framework/archive/refs/tags/$caf_version.tar.gz

# Builds CAF, or its variant for the thread sanitizer, if it is missing. Usage:
# install_caf [tsan]
install_caf() {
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
  fetch_caf
  say "building CAF $caf_version${1:+ ($1)}, once: about a minute on 2 cores"
  build_caf "$name" "${flags[@]}"
  printf '%s\n' "$stamp" >"$caucus_cache/$name/.stamp"
  say "CAF is in $caucus_cache/$name"
}

# Downloads the source to $caucus_cache/archives and checks its SHA-256.
fetch_caf() {
  local archive="$caucus_cache/archives/caf-$caf_version.tar.gz"
  ! caf_archive_is_good "$archive" || return 0
  mkdir -p "${archive%/*}"
  say "fetching the source of CAF $caf_version (Debian experimental)"
  if fetch_caf_from_debian "$archive.new"; then
    caf_archive_is_good "$archive.new" \
      || fail "the CAF archive from Debian has the wrong SHA-256 and was not used; run this again"
  else
    say "Debian's mirror does not provide it; trying the upstream release"
    fetch_caf_from_upstream "$archive.new"
  fi
  mv "$archive.new" "$archive"
}

caf_archive_is_good() {
  echo "$caf_archive_sha256  $1" | sha256sum --check --status 2>/dev/null
}

fetch_caf_from_debian() {
  local work="$caucus_cache/tmp/caf-source"
  apt_private_setup experimental deb-src experimental || return 1
  rm -rf "$work"
  mkdir -p "$work"
  (cd "$work" && apt_private experimental source -q --download-only --tar-only \
    "actor-framework=$caf_version-1~exp1") || return 1
  mv "$work"/*.orig.tar.gz "$1" && rm -rf "$work"
}

# Only the second choice: GitHub packs its archives anew now and then. The files
# are the same, but the SHA-256, which is that of Debian's archive, then fails.
fetch_caf_from_upstream() {
  curl -fL --retry 3 -o "$1" "$caf_upstream" \
    || fail "cannot download CAF $caf_version from Debian or from $caf_upstream; check the network and run this again"
  caf_archive_is_good "$1" \
    || fail "the CAF archive from $caf_upstream has the wrong SHA-256 and was not used; make Debian experimental reachable and run this again"
}

# Builds below tmp/ and moves the result at the end, so that an interrupted
# build leaves no incomplete library behind.
build_caf() {
  local name="$1" work="$caucus_cache/tmp/$1" log="$caucus_cache/tmp/$1.log"
  shift
  rm -rf "$work"
  mkdir -p "$work/source"
  tar -xzf "$caucus_cache/archives/caf-$caf_version.tar.gz" -C "$work/source" \
    --strip-components=1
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
