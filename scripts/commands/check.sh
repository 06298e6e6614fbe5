# shellcheck shell=bash
# ./dev check: checks the sources; needs no build.
# ./dev check NAME: runs a slow check, scripts/check/NAME.sh.

long="${1:-}"
long="${long#--}"
if [ $# -gt 0 ]; then
  [[ "$long" =~ ^[a-z0-9-]+$ && -f "$root/scripts/check/$long.sh" ]] \
    || fail "unknown check '$1'; ./dev help lists the checks"
  shift
  # shellcheck source=/dev/null
  . "$root/scripts/check/$long.sh"
  exit 0
fi

check_names=() # by process id

# Starts one check in the background, because most checks use only one core. Prints the check's
# output when it ends. Usage: check NAME COMMAND...
check() {
  (
    verdict=ok
    output=$("${@:2}" 2>&1) || verdict=FAILED
    printf '%s\n' ${output:+"$output"} "$verdict: $1"
    [ "$verdict" = ok ]
  ) &
  check_names[$!]="$1"
}

check_format() {
  command -v clang-format-14 >/dev/null || fail "clang-format 14 is missing, and only Debian 12 packages it"
  # Starting clang-format costs more than formatting a file, so compare whole batches first.
  # shellcheck disable=SC2016 # the inner shell expands this
  cxx_files | xargs -0 -r -n 50 -P "$(nproc)" bash -c '
    is_formatted() { clang-format-14 "$@" | cmp -s - <(cat "$@"); }
    is_formatted "$@" && exit
    for file; do is_formatted "$file" || echo "$file: not formatted; run ./dev fmt"; done
    exit 1' bash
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
  (cd "$root" && git_here ls-files -z -- dev .ci/run '*.sh' 'deploy/packaging/deb/p*rm' 'deploy/packaging/deb/p*inst' \
    | xargs -0 -r shellcheck --severity=warning --exclude=SC2154)
}

"$root/scripts/deps/install.sh" format lint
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
failed=()
for pid in "${!check_names[@]}"; do
  wait "$pid" || failed+=("${check_names[pid]}")
done
[ "${#failed[@]}" = 0 ] || fail "checks failed: ${failed[*]}"
say "all checks passed"
