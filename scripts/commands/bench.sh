# shellcheck shell=bash
# ./dev bench: a few benchmarks of actors, then of nodes through sockets.
# ./dev bench --full: all benchmarks; writes bench/report.html and report.json.
# ./dev bench --compare A B: shows two such .json files side by side.
# ./dev bench --day: people online for each core; see scripts/bench/day.sh.
# ./dev bench --choose: prints the table of docs/guides/choose.md.
# ./dev bench --readme: rewrites the figures and the chart of README.md.

if [ "${1:-}" = --help ] || [ "${1:-}" = -h ]; then
  echo "Usage: ./dev bench [--full | --day | --choose | --readme | --compare BEFORE.json AFTER.json]"
  echo "Other options, such as --benchmark_filter=REGEX, are Google Benchmark's."
  exit 0
fi

if [ "${1:-}" = --compare ]; then
  [ $# = 3 ] || fail "usage: ./dev bench --compare BEFORE.json AFTER.json"
  python3 "$root/bench/report" compare "$2" "$3"
  exit 0
fi

# shellcheck disable=SC2034 # build_preset reads it
targets=(caucusd caucus caucus-redis caucus_bench caucus_rooms caucus_fill)
build_preset release
bench="$root/build/release/caucus_bench"

if [ "${1:-}" = --choose ]; then
  python3 "$root/bench/choose.py" "$root/build/release"
  exit 0
fi

[ "${1:-}" != --day ] || exec "$root/scripts/bench/day.sh" "$root/build/release" "${@:2}"
[ "${1:-}" != --readme ] || exec "$root/scripts/bench/readme.sh"

# Runs one part. If it fails, the other parts still run, and the report shows
# what was measured.
part() {
  say "$1, $((SECONDS / 60)) min since the start"
  "${@:2}" || parts_failed+=("$1")
}

if [ "${1:-}" = --full ]; then
  [ $# = 1 ] || fail "usage: ./dev bench --full"
  parts_failed=()
  CAUCUS_BENCH_RESULTS="$(mktemp -d)"
  export CAUCUS_BENCH_RESULTS
  trap 'rm -rf "$CAUCUS_BENCH_RESULTS"' EXIT
  SECONDS=0
  python3 "$root/bench/report" begin "$CAUCUS_BENCH_RESULTS"
  part "actors" "$bench" --benchmark_min_time=0.2 --benchmark_out_format=json \
    --benchmark_out="$CAUCUS_BENCH_RESULTS/actors.json"
  part "the day" "$root/scripts/bench/day.sh"
  part "marks, reconnects and logins" "$root/scripts/bench/attention.sh"
  part "one node" "$root/scripts/bench/load.sh" "$root/build/release" full
  part "clusters" "$root/scripts/bench/cluster.sh" "$root/build/release" full
  part "people on all nodes" "$root/scripts/bench/spread.sh" "$root/build/release" full
  part "many quiet conversations" "$root/scripts/bench/pairs.sh"
  part "large groups" "$root/scripts/bench/large_group.sh"
  part "overload" "$root/scripts/bench/overload.sh"
  part "peers" "$root/scripts/bench/peers.sh"
  part "a node that is full" "$root/scripts/bench/growth.sh"
  part "search" "$root/scripts/bench/search.sh"
  part "retention" "$root/scripts/bench/retention.sh"
  python3 "$root/bench/report" write "$CAUCUS_BENCH_RESULTS" \
    "$root/bench/report.html" "$root/bench/report.json" \
    || parts_failed+=("the report (it lists problems above)")
  say "bench/report.html and bench/report.json are written, after $((SECONDS / 60)) min"
  [ "${#parts_failed[@]}" = 0 ] || fail "these parts failed, see above: ${parts_failed[*]}"
  exit 0
fi

"$bench" --benchmark_min_time=0.2 "$@"
# These two start nodes of their own, load them through WebSockets and print a
# table: first one node, then a cluster of three.
result=0
"$root/scripts/bench/load.sh" || result=1
"$root/scripts/bench/cluster.sh" || result=1
exit "$result"
