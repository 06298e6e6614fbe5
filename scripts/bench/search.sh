#!/usr/bin/env bash
# Measures what indexing adds to a send, and how long a search takes.
#
# Usage: [MESSAGES=10000000] search.sh [BUILD_DIR]
# The defaults are a million messages and build/release.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/common.sh"
. "$root/scripts/deps/node.sh"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

use_node
install_npm_packages "$root/tests/process"
CAUCUSD="$build/caucusd" TMPDIR="$work" \
  node "$root/bench/search.mjs" "$results" "${MESSAGES:-1000000}"
