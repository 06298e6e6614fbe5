#!/usr/bin/env bash
# Installs the Python SDK and the marketplace example's dependencies into a virtual environment, and
# prints the interpreter's path. The installation is slow, so it is cached until Python or a package
# changes.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
environment="$root/build/python"
requirements="$root/examples/marketplace/requirements.txt"
cd "$root/clients/python"
exec 9<.
flock 9 # tests run in parallel

want="$(python3 -VV | cat - pyproject.toml README.md src/*/*.py "$requirements" | sha256sum)"
if [ "$(cat "$environment/.installed" 2>/dev/null)" != "$want" ]; then
  python3 -m venv --clear "$environment" >&2
  # Let pip compile the bytecode. With PYTHONDONTWRITEBYTECODE, every test process would otherwise compile it again.
  "$environment/bin/pip" install --quiet --disable-pip-version-check . -r "$requirements" >&2
  printf '%s' "$want" >"$environment/.installed"
fi
echo "$environment/bin/python"
