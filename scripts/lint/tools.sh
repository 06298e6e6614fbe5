# shellcheck shell=bash
# Installs the formatters and linters, and defines the commands `biome` and `ruff`.
# Both run in the repository root, next to their configuration. Source lib.sh first.
. "$root/scripts/deps/node.sh"
. "$root/scripts/deps/python_tools.sh"

"$root/scripts/deps/install.sh" format venv
install_npm_packages "$root/scripts/lint"
ruff_dir="$(install_python_tools "$root/scripts/lint/requirements.txt")"

biome() (cd "$root" && scripts/lint/node_modules/.bin/biome "$@")
ruff() (cd "$root" && RUFF_NO_CACHE=true "$ruff_dir/ruff" "$@")
