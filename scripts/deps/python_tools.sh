# shellcheck shell=bash
# Installs development tools from PyPI. Source lib.sh first.

# Installs a requirements file into a cached virtual environment, and prints the
# directory of its executables. Needs the package group `venv`.
# Usage: install_python_tools REQUIREMENTS
install_python_tools() {
  local dir
  dir="$caucus_cache/python-$(python3 -VV | cat - "$1" | sha256sum | cut -c 1-16)"
  if [ ! -e "$dir/.installed" ]; then
    say "installing ${1#"$root"/}" >&2
    { python3 -m venv --clear "$dir" \
      && "$dir/bin/pip" install --quiet --disable-pip-version-check --no-compile -r "$1"; } >&2 \
      || fail "pip cannot install ${1#"$root"/}; see the error above"
    touch "$dir/.installed"
  fi
  echo "$dir/bin"
}
