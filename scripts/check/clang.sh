# shellcheck shell=bash
# ./dev check clang: builds everything with Clang, and runs the unit tests.

[ $# = 0 ] || fail "usage: ./dev check clang"
build_preset clang
ctest --test-dir "$root/build/clang" -L unit --output-on-failure --no-tests=error \
  --parallel "$(nproc)" || fail "tests of Clang's build failed; see above"
