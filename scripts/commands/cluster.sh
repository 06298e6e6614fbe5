# shellcheck shell=bash
# ./dev cluster: builds caucusd and caucus for scripts/local_cluster.py.

case " $* " in
  *" --release "*) fail "--release must be the first argument of ./dev cluster" ;;
  *" start "* | *" add "* | *" -h "* | *" --help "*) ;; # no build needed
  *)
    # shellcheck disable=SC2034 # build_preset reads it
    targets=(caucusd caucus)
    build_preset "$preset"
    ;;
esac
exec python3 "$root/scripts/local_cluster.py" "$root/build/$preset" "$@"
