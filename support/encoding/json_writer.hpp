// Writes JSON by appending to a string. Builds no tree, so the most frequent
// event costs only a few copies.
#pragma once

#include "support/encoding/json_escape.hpp"

#include <algorithm>
#include <charconv>
#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>
#include <type_traits>

namespace caucus {

/// Appends `text` as a JSON string, with quotes. `text` is UTF-8.
inline void append_string(std::string& out, std::string_view text) {
  out.push_back('"');
  append_json_escaped(out, text);
  out.push_back('"');
}

template <std::integral Int>
void append_number(std::string& out, Int value) {
  char digits[24];
  auto end = std::to_chars(digits, digits + sizeof(digits), value).ptr;
  out.append(digits, end);
}

/// Appends a 64-bit id as a string: JavaScript's numbers are exact up to 2^53.
template <std::integral Int>
void append_id(std::string& out, Int value) {
  out.push_back('"');
  append_number(out, value);
  out.push_back('"');
}

inline void append_bool(std::string& out, bool value) {
  out.append(value ? "true" : "false");
}

/// Calls `write(item)` for each item. Adds the brackets and commas.
template <class Items, class Write>
void append_list(std::string& out, const Items& items, Write write) {
  out.push_back('[');
  for (const auto& item : items) {
    if (&item != &items.front())
      out.push_back(',');
    write(item);
  }
  out.push_back(']');
}

/// A string that is already serialised JSON.
struct raw_json {
  std::string_view text;
};

/// Appends a value or a list of values, encoded as in the client protocol.
template <class Value>
void append_value(std::string& out, const Value& value) {
  if constexpr (std::is_same_v<Value, bool>)
    append_bool(out, value);
  else if constexpr (std::is_integral_v<Value>)
    append_number(out, value);
  else if constexpr (std::is_same_v<Value, raw_json>)
    out.append(value.text);
  else if constexpr (std::is_convertible_v<Value, std::string_view>)
    append_string(out, value);
  else if constexpr (requires { requires Value::uses_all_bits; })
    append_id(out, value.value());
  else if constexpr (requires { value.value(); }) // other ids
    append_value(out, value.value());
  else
    append_list(out, value,
                [&out](const auto& item) { append_value(out, item); });
}

/// Writes the fields of a JSON object; the caller writes the braces.
/// `put("conv", event.conv)` appends `"conv":"g:1"`, after a comma if needed.
class json_fields {
public:
  explicit json_fields(std::string& out) : out_(out) {}

  template <std::size_t N, class Value>
  void operator()(const char (&name)[N], const Value& value) {
    append_value(start(name), value);
  }

  /// Writes an array of objects. `write(*this, item)` adds each object's
  /// fields.
  template <std::size_t N, class Items, class Write>
  void list(const char (&name)[N], const Items& items, Write write) {
    append_list(start(name), items, [&](const auto& item) {
      out_.push_back('{');
      write(*this, item);
      out_.push_back('}');
    });
  }

  /// Writes a nested object. `write()` adds its fields.
  template <std::size_t N, class Write>
  void object(const char (&name)[N], Write write) {
    start(name).push_back('{');
    write();
    out_.push_back('}');
  }

  /// Writes a field with a dynamic name, such as a user id. The name is
  /// escaped.
  template <class Value>
  void entry(std::string_view name, const Value& value) {
    if (out_.back() != '{')
      out_.push_back(',');
    append_string(out_, name);
    out_.push_back(':');
    append_value(out_, value);
  }

  /// Copies the fields of a serialised object that has no surrounding
  /// whitespace.
  void inner(std::string_view object) {
    const auto fields = object.substr(1, object.size() - 2);
    if (!fields.empty() && out_.back() != '{')
      out_.push_back(',');
    out_.append(fields);
  }

private:
  /// Writes `,"name":` with one append, which is faster than three.
  template <std::size_t N>
  std::string& start(const char (&name)[N]) {
    char text[N + 3] = {',', '"'};
    std::copy_n(name, N - 1, text + 2);
    text[N + 1] = '"';
    text[N + 2] = ':';
    const std::size_t skip = out_.back() == '{' ? 1 : 0;
    return out_.append(text + skip, N + 3 - skip);
  }

  std::string& out_;
};

/// A JSON object with the fields that `write(put)` adds.
template <class Write>
[[nodiscard]] std::string json_of(Write write) {
  std::string object{'{'};
  json_fields put{object};
  write(put);
  object.push_back('}');
  return object;
}

} // namespace caucus
