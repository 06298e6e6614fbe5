// Records a parser's output as a list of events, so that our readers can be
// compared with nlohmann/json (docs/internals/decisions/0047). Unlike a tree, a
// list preserves duplicate keys and their order.
#pragma once

#include "model/limits/clients.hpp"
#include "support/encoding/base64.hpp"
#include "support/encoding/json_reader.hpp"
#include "support/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::fuzz {

inline constexpr std::size_t depth_max = limits::json_depth_max;

struct event {
  // The token type: `{` or `[` (start), `]` (end), `:` (key), `"` (string), `#`
  // (number), `t` (true), `f` (false), `n` (null) or `b` (bytes).
  char kind = 0;
  std::string text{};
  long double number = 0; // exact for doubles and for 64-bit integers

  bool operator==(const event&) const = default;
};

using events = std::vector<event>;

/// If `holds` is false, prints the rule and the input, and aborts.
inline void require(bool holds, const char* rule, std::string_view input) {
  if (holds)
    return;
  std::fprintf(stderr, "broken rule: %s\ninput: %s\n", rule,
               to_hex(input).c_str());
  std::abort();
}

/// Records the events that nlohmann/json reads. The public functions are its
/// SAX interface.
class reference {
public:
  using json = nlohmann::json;

  reference(std::string_view input, json::input_format_t format) {
    is_accepted = json::sax_parse(input, this, format);
  }

  bool null() { return add({'n'}); }
  bool boolean(bool value) { return add({value ? 't' : 'f'}); }
  bool number_unsigned(std::uint64_t value) { return add_number(value); }
  bool number_integer(std::int64_t value) {
    has_wrapped_integer |= value >= 0;
    return add_number(value);
  }
  bool number_float(double value, const std::string& as_written) {
    const auto digit = as_written.find_first_of("123456789");
    has_underflow |= value == 0 && digit < as_written.find_first_of("eE");
    return add_number(value);
  }
  bool string(std::string& text) { return add({'"', text}); }
  bool key(std::string& text) { return add({':', text}); }
  bool binary(json::binary_t&) { return add({'b'}); }
  bool start_object(std::size_t) { return open('{'); }
  bool start_array(std::size_t) { return open('['); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool parse_error(std::size_t bytes_read, const std::string&,
                   const json::exception&) {
    error_at = bytes_read - 1;
    return false;
  }

  events found;
  bool is_accepted = false;
  std::size_t error_at = 0;
  bool is_too_deep = false;
  bool has_underflow = false;       // JSON only: 1e-999, for example, became 0
  bool has_wrapped_integer = false; // only CBOR: an integer below -2^63

private:
  bool add(event next) {
    found.push_back(std::move(next));
    return true;
  }
  bool add_number(long double value) { return add({'#', {}, value}); }
  bool open(char kind) {
    is_too_deep |= ++depth_ > depth_max;
    return add({kind});
  }
  bool close() {
    --depth_;
    return add({']'});
  }

  std::size_t depth_ = 0;
};

inline long double read_number(json_value value) {
  if (const auto whole = json_uint(value))
    return *whole;
  if (const auto negative = parse_number<std::int64_t>(value.raw))
    return *negative;
  return std::strtod(std::string{value.raw}.c_str(), nullptr);
}

inline void add_events(json_value value, events& found) {
  using enum json_kind;
  if (value.kind == null)
    return found.push_back({'n'});
  if (value.kind == boolean)
    return found.push_back({*json_bool(value) ? 't' : 'f'});
  if (value.kind == number)
    return found.push_back({'#', {}, read_number(value)});
  if (value.kind == string)
    return found.push_back({'"', *json_string(value)});
  found.push_back({value.kind == object ? '{' : '['});
  for (json_walk walk{value}; walk.next();) {
    if (value.kind == object)
      found.push_back({':', json_unescape(walk.key())});
    add_events(walk.value(), found);
  }
  found.push_back({']'});
}

/// Returns the events that our reader finds in `json`, which must have passed
/// `validate_json`.
inline events read_events(std::string_view json) {
  events found;
  add_events(json_root(json), found);
  return found;
}

} // namespace caucus::fuzz
