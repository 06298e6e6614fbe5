# shellcheck shell=bash
# ./dev check workflow: checks .github/workflows/ with actionlint, and that actions are pinned.
# Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check workflow"
. "$root/scripts/deps/conda.sh"
"$root/scripts/deps/install.sh" venv
use_conda_packages actionlint=1.7.12
actionlint "$root"/.github/workflows/*.yml
# A tag can be moved to other code. Dependabot updates the commit and the version after it.
! grep -rnE '^[ -]*uses:' "$root/.github" | grep -vE 'uses: (\./|\S+@[0-9a-f]{40} # v[0-9.]+$)' \
  || fail "pin these actions as OWNER/NAME@COMMIT # vVERSION"
say "actionlint found nothing, and all actions are pinned"
