// Treats arbitrary bytes as JSON. Our reader and nlohmann/json must accept the
// same texts and read the same values, and nlohmann/json must read what we
// write. docs/internals/decisions/0047 lists the exceptions.
#include "support/encoding/cbor.hpp"
#include "support/encoding/json_writer.hpp"
#include "tests/fuzz/json_events.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::json_compare_fuzz {

using namespace fuzz;
using format = nlohmann::json::input_format_t;

/// nlohmann/json skips a byte order mark, and treats a null byte as the end of
/// the input.
bool is_only_for_reference(std::string_view text) {
  return text.starts_with("\xEF\xBB\xBF") || text.find('\0') != text.npos;
}

void compare_writers(std::string_view text, const events& expected) {
  const reference cbor{json_to_cbor(text), format::cbor};
  require(cbor.is_accepted && cbor.found == expected,
          "our CBOR has the values of the JSON", text);
  for (const auto& one : expected) {
    if (one.kind != '"')
      continue;
    std::string written;
    append_string(written, one.text);
    const reference again{written, format::json};
    require(again.is_accepted && again.found == events{one},
            "a string that we write reads the same", text);
  }
}

void compare(std::string_view text) {
  json_flaws flaws;
  const bool is_json = validate_json(text, depth_max, flaws).has_value();
  if (is_only_for_reference(text))
    return require(!is_json, "we refuse a byte order mark or null byte", text);
  const reference theirs{text, format::json};
  if (!is_json)
    return require(!theirs.is_accepted, "both refuse what is not JSON", text);
  if (!json_whole(text)) {
    require(!theirs.is_accepted, "they refuse a broken character", text);
    const auto recovered = json_sanitized(text);
    require(validate_json(recovered, depth_max, flaws).has_value()
              && json_whole(recovered),
            "a mended text is JSON without broken characters", text);
    return compare(recovered);
  }
  const bool is_good
    = theirs.is_accepted && !theirs.is_too_deep && !theirs.has_underflow;
  require(flaws.empty() == is_good, "both accept the same JSON", text);
  if (!is_good)
    return;
  require(read_events(text) == theirs.found, "both read the same values", text);
  compare_writers(text, theirs.found);
}

FUZZ_TARGET(json_compare, input) {
  compare(input);
}

} // namespace caucus::json_compare_fuzz
