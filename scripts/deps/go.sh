# shellcheck shell=bash
# Provides a Go toolchain that is new enough for oapi-codegen. Source lib.sh first.

# Puts the pinned Go version on PATH. Go toolchains are published as modules, so an older Go can
# download and verify one. Debian 12's Go is too old to switch toolchains automatically.
use_go() {
  local version=1.26.8 module dir
  [ "$(go env GOVERSION)" != "go$version" ] || return 0
  module="golang.org/toolchain@v0.0.1-go$version.linux-$(go env GOARCH)"
  dir="$caucus_cache/go/$module"
  GOMODCACHE="$caucus_cache/go" go mod download -modcacherw "$module" \
    || fail "cannot download Go $version; the error is above"
  chmod -R +x "$dir/bin" "$dir/pkg/tool"
  export GOROOT="$dir" PATH="$dir/bin:$PATH"
}
