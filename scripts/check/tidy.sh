# shellcheck shell=bash
# ./dev check tidy [REGEX]: runs clang-tidy on the product's C++, or on the
# translation units whose path matches REGEX, such as caucus_storage.

[ $# -le 1 ] || fail "usage: ./dev check tidy [REGEX]"
# shellcheck disable=SC2034 # read by build_preset
targets=(emoji/emoji_codes.inc web_assets.cpp) # the generated sources
build_preset tidy
run-clang-tidy-19 -quiet -j "$(nproc)" -p "$root/build/tidy" "$@" \
  || fail "clang-tidy found problems; see above"
say "clang-tidy found nothing"
