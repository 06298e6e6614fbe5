# shellcheck shell=bash
# ./dev check: checks the sources; needs no build.
# ./dev check NAME: runs a slow check, scripts/check/NAME.sh.

long="${1:-}"
long="${long#--}"
if [ $# -gt 0 ]; then
  [[ "$long" =~ ^[a-z0-9]+$ && -f "$root/scripts/check/$long.sh" ]] \
    || fail "unknown check '$1'; ./dev help lists the checks"
  shift
  # shellcheck source=/dev/null
  . "$root/scripts/check/$long.sh"
  exit 0
fi

failed=()

# Runs one check. Records a failure and continues. Usage: check NAME COMMAND...
check() {
  local name="$1"
  shift
  if "$@"; then
    echo "ok: $name"
  else
    echo "FAILED: $name"
    failed+=("$name")
  fi
}

check_format() {
  if ! command -v clang-format-14 >/dev/null; then
    echo "format: skipped, because clang-format 14 is not installed"
    return 0
  fi
  # shellcheck disable=SC2016 # the inner shell expands this
  cxx_files | xargs -0 -r -n 1 -P "$(nproc)" sh -c \
    'clang-format-14 "$1" | cmp -s - "$1" || { echo "$1: not formatted; run ./dev fmt"; exit 1; }' sh
}

# Fails if a tracked file leaks local details: a configured package registry host, or the path of
# this checkout.
check_machine_names() {
  local names
  # shellcheck disable=SC2016 # apt-get expands this
  names=$({
    apt-get indextargets --format '$(SITE)' 2>/dev/null
    npm config get registry 2>/dev/null
  } | sed -E 's#^[a-z+]+://##; s#/.*##' | sort -u | grep '\.' || true)
  ! git_here grep -nIF -f <(printf '%s\n' "$names" "$root/" | grep .) -- "$root"
}

check_shell() {
  if ! command -v shellcheck >/dev/null; then
    echo "scripts: skipped, because shellcheck is not installed"
    return 0
  fi
  (cd "$root" && git_here ls-files -z -- dev .ci/run '*.sh' 'deploy/packaging/deb/p*rm' deploy/packaging/deb/postinst \
    | xargs -0 -r shellcheck --severity=warning --exclude=SC2154)
}

. "$root/scripts/lint/tools.sh"
check layers python3 "$root/scripts/check/layers.py" "$root"
check "storage and wire formats" "$root/scripts/check/formats.py"
check "storage format reference" python3 "$root/scripts/check/tables.py"
check "generated files" "$root/dev" generate --check
check "version numbers" python3 "$root/scripts/check/version.py"
check sizes python3 "$root/scripts/check/sizes.py" "$root"
check "coroutine awaits" python3 "$root/scripts/check/waits.py" "$root"
check "C++ formatting" check_format
check "JavaScript formatting and lint" biome check --error-on-warnings
check "Python formatting" ruff format --check
check "Python lint" ruff check
check "no local paths or registry hosts" check_machine_names
check "shell scripts" check_shell
[ "${#failed[@]}" = 0 ] || fail "checks failed: ${failed[*]}"
say "all checks passed"
