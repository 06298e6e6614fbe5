# shellcheck shell=bash
# Installs the npm package in the empty project $project. Then "${visit[@]}" runs
# tests/package/visit.mjs there.
. "$root/scripts/deps/node.sh"
use_node

project="$work/project"
if [ ! -d "$project" ]; then
  mkdir "$project"
  npm install --prefix "$project" --loglevel=error --no-audit --no-fund \
    "$packages/caucus-chat-$version.tgz" ws >/dev/null
  cp "$root/tests/package/visit.mjs" "$project/"
fi
# shellcheck disable=SC2034 # the steps read it
visit=(timeout 120 node "$project/visit.mjs")
