# shellcheck shell=bash
# Builds the previous release from this repository's history. Source lib.sh first.

previous_commit=b9fe023947201e6686c14f61738b30a1a2c1ad77 # 1.0.0
previous_release="$caucus_cache/releases/$previous_commit"

# Puts the release's sources into $previous_release, and its binaries into bin/
# there. A second call does nothing, and an interrupted build resumes.
build_previous_release() {
  [ ! -d "$previous_release/bin" ] || return 0
  git_here cat-file -e "$previous_commit" 2>/dev/null \
    || fail "this clone lacks commit $previous_commit, the previous release; run: git fetch --unshallow"
  say "building the previous release; this is needed only once"
  mkdir -p "$previous_release/bin.partial"
  git_here archive "$previous_commit" | tar -C "$previous_release" -x
  "$previous_release/dev" build quick caucusd caucus
  mv "$previous_release"/build/quick/{caucusd,caucus} "$previous_release/bin.partial"
  mv "$previous_release/bin.partial" "$previous_release/bin"
  rm -rf "$previous_release/build"
}
