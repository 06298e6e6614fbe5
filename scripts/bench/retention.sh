#!/usr/bin/env bash
# Shows that the disk stops growing with --keep-messages.
#
# Usage: retention.sh [BUILD_DIR]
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
  node "$root/bench/retention.mjs" "$results" 160
