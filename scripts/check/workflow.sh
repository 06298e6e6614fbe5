# shellcheck shell=bash
# ./dev check workflow: checks .github/workflows/ with actionlint. Source lib.sh first.

[ $# = 0 ] || fail "usage: ./dev check workflow"
. "$root/scripts/deps/conda.sh"
"$root/scripts/deps/install.sh" venv
use_conda_packages actionlint=1.7.12
actionlint "$root"/.github/workflows/*.yml
say "actionlint found nothing"
