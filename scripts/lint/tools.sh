# shellcheck shell=bash
# Installs the formatters and linters, and defines the commands `biome`, `ruff` and `mypy`.
# They run in the repository root, next to their configuration. Source lib.sh first.
. "$root/scripts/deps/node.sh"
. "$root/scripts/deps/python_tools.sh"

"$root/scripts/deps/install.sh" format venv
install_npm_packages "$root/scripts/lint"
python_tools="$(install_python_tools "$root/scripts/lint/requirements.txt")"

biome() (cd "$root" && scripts/lint/node_modules/.bin/biome "$@")
ruff() (cd "$root" && RUFF_NO_CACHE=true "$python_tools/ruff" "$@")
mypy() (cd "$root" && "$python_tools/mypy" "$@")
