# shellcheck shell=bash
# ./dev soak: injects random faults into six nodes in three zones while clients send, read and
# reconnect. Checks that no acknowledged message is lost, and that every client has the correct
# messages and presence. Tests the binary CAUCUSD, or by default the release build.

minutes=10
seed=
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help)
      echo "Usage: ./dev soak [MINUTES] [--seed N]; the default is 10 minutes"
      exit 0
      ;;
    --seed)
      [ $# -gt 1 ] || fail "--seed needs a number"
      seed="$2"
      shift
      ;;
    *) minutes="$1" ;;
  esac
  shift
done
[[ "$minutes" =~ ^[0-9]+(\.[0-9]+)?$ ]] || fail "'$minutes' is not a number of minutes"
[[ "$seed" =~ ^[0-9]*$ ]] || fail "--seed $seed: use a whole number"

if [ -z "${CAUCUSD:-}" ]; then
  # shellcheck disable=SC2034 # build_preset reads it
  targets=(caucusd caucus)
  build_preset release node
  CAUCUSD="$root/build/release/caucusd"
fi
[ -x "$CAUCUSD" ] || fail "CAUCUSD=$CAUCUSD is not an executable; set CAUCUSD to the path of a caucusd"
CAUCUSD="$(realpath "$CAUCUSD")"
CAUCUS_TEST_LOGS="$(mktemp -d "${TMPDIR:-/tmp}/caucus-soak-XXXXXX")"
export CAUCUSD CAUCUS_TEST_LOGS

. "$root/scripts/deps/node.sh"
use_node
install_npm_packages "$root/tests/process"
install_npm_packages "$root/web" # the soak test imports modules of the web client
code=0
(cd "$root/tests/process" && exec node faults/soak.mjs "$minutes" ${seed:+"$seed"}) || code=$?
if [ "$code" = 0 ]; then
  rm -rf "$CAUCUS_TEST_LOGS"
elif [ "$code" = 130 ]; then
  echo "interrupted; the node logs are in $CAUCUS_TEST_LOGS"
else
  echo "the test failed; the node logs are in $CAUCUS_TEST_LOGS"
fi
exit "$code"
