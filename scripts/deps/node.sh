# shellcheck shell=bash
# Prepares Node.js for the bundler and the tests. Source lib.sh first.

# Succeeds if node is installed and has at least this version.
# Usage: has_node MAJOR.MINOR
has_node() {
  local version
  version=$(node --version 2>/dev/null) || return 1
  printf '%s\n' "$1" "${version#v}" | sort --version-sort --check=quiet
}

# Fails if Node.js is older than 18.20. Before Node 20, loads the polyfills in
# tests/process/lib/node18.cjs.
use_node() {
  has_node 18.20 || fail "the tests need Node.js 18.20 or newer as the first node on the PATH (found: $(node --version 2>/dev/null || echo none)); to install or upgrade it, run as root: apt-get install nodejs"
  has_node 20.0 || export NODE_OPTIONS="--require \"$root/tests/process/lib/node18.cjs\" ${NODE_OPTIONS:-}"
}

# Installs the packages of package-lock.json; a second run needs no network.
# Usage: install_npm_packages DIRECTORY
install_npm_packages() {
  local dir="$1" want
  want="$(sha256sum <"$dir/package-lock.json")"
  [ "$(cat "$dir/node_modules/.installed" 2>/dev/null)" != "$want" ] || return 0
  say "installing npm packages for ${dir#"$root"/}"
  (cd "$dir" && npm ci --include=dev --ignore-scripts --no-audit --no-fund --loglevel=error) \
    || fail "cannot install npm packages for ${dir#"$root"/}; its error is above"
  # As root, npm keeps the owners in a package's archive. Under rootless Podman, those files would
  # belong to another user of the host.
  [ "$(id -u)" != 0 ] || find "$dir/node_modules" \( ! -uid 0 -o ! -gid 0 \) -exec chown -h 0:0 {} + || true
  printf '%s' "$want" >"$dir/node_modules/.installed"
}
