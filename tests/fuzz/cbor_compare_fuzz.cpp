// Treats arbitrary bytes as CBOR. Our reader and nlohmann/json must accept the
// same bytes and read the same values. docs/internals/decisions/0047 lists the
// exceptions.
#include "support/encoding/cbor.hpp"
#include "tests/fuzz/json_events.hpp"
#include "tests/fuzz/target.hpp"

#include <cmath>

namespace caucus::cbor_compare_fuzz {

using namespace fuzz;

/// nlohmann/json recurses for each nesting level, so a longer input could
/// overflow the stack.
constexpr std::size_t compared_bytes_max = 1024;

/// Our reader treats `undefined` as null, but nlohmann/json rejects it. So
/// replace each `undefined` with null and retry.
reference read_reference(std::string bytes) {
  for (;;) {
    reference theirs{bytes, nlohmann::json::input_format_t::cbor};
    if (theirs.is_accepted || theirs.error_at >= bytes.size()
        || bytes[theirs.error_at] != '\xF7')
      return theirs;
    bytes[theirs.error_at] = '\xF6';
  }
}

bool fits_into_json(const reference& theirs) {
  return !theirs.is_too_deep && !theirs.has_wrapped_integer
         && std::ranges::all_of(theirs.found, [](const event& one) {
              return one.kind != 'b' && std::isfinite(one.number);
            });
}

/// nlohmann/json accepts two things that RFC 8949 forbids: a string of
/// indefinite size inside another one, and the size 2^64-1 as "indefinite".
bool may_be_malformed(std::string_view bytes) {
  return std::ranges::count(bytes, '\x7F') > 1
         || bytes.find(std::string(8, '\xFF')) != bytes.npos;
}

void compare(std::string_view bytes) {
  std::string json;
  json_flaws flaws;
  const bool is_cbor = cbor_to_json(bytes, depth_max, json, flaws).has_value();
  if (!is_cbor && may_be_malformed(bytes))
    return;
  const auto theirs = read_reference(std::string{bytes});
  const bool is_good = theirs.is_accepted && fits_into_json(theirs);
  require((is_cbor && flaws.empty()) == is_good, "both accept the same CBOR",
          bytes);
  if (!is_good)
    return;
  require(validate_json(json, depth_max).has_value(), "we make JSON of it",
          bytes);
  require(read_events(json) == theirs.found, "both read the same values",
          bytes);
}

FUZZ_TARGET(cbor_compare, input) {
  compare(input.substr(0, compared_bytes_max));
}

} // namespace caucus::cbor_compare_fuzz
