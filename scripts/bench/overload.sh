#!/usr/bin/env bash
# Offers one node three times what it can deliver (figure F12): first in 32 pairs
# with 2,000 sessions, then in one room of 3,000. Takes two minutes.
#
# Usage: overload.sh [BUILD_DIR]       (default: build/release)
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
. "$root/scripts/lib.sh"
. "$root/scripts/bench/common.sh"
. "$root/scripts/deps/node.sh"
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

use_node
install_npm_packages "$root/tests/process"
for shape in pairs room; do
  CAUCUSD="$build/caucusd" TMPDIR="$work" \
    node "$root/bench/overload.mjs" "$results" 20 "$shape" 3
done
