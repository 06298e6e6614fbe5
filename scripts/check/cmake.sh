# shellcheck shell=bash
# ./dev check cmake: follows "Build without ./dev" of CONTRIBUTING.md, unoptimised.

[ $# = 0 ] || fail "usage: ./dev check cmake"
dir="$root/build/cmake"
"$root/scripts/deps/install.sh" make
with_progress "$dir/configure.log" cmake -S "$root" -B "$dir" \
  -DCMAKE_BUILD_TYPE=None -DCAF_ROOT:PATH="${CAF_ROOT:+$(realpath -m "$CAF_ROOT")}"
with_progress "$dir/build.log" cmake --build "$dir" -j 2
"$dir/caucusd" --version
