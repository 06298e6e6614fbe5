// Reads JSON (RFC 8259) without copying it. Values are views into the client's
// bytes, so a message body stays as it was sent. Libraries refuse half
// characters and keep no original bytes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

enum class json_kind : std::uint8_t {
  object,
  array,
  string,
  number,
  boolean,
  null
};

/// A value's own bytes, without the space around it. Create it only from text
/// that `json_fault` has accepted: the functions below do not check it again.
struct json_value {
  json_kind kind = json_kind::null;
  std::string_view raw;
};

/// An error that makes one command invalid, but not the others of its frame.
struct json_flaw {
  std::size_t at = 0; // byte offset in the JSON
  std::string_view why;
};

using json_flaws = std::vector<json_flaw>; // sorted by `at`

/// Returns why `text` is not one JSON value, or nothing (empty) if it is.
/// Strings may have broken characters: see `json_whole`. Adds to `flaws` values
/// nested deeper than `depth_max`, and numbers beyond the range of a double.
[[nodiscard]] std::string_view
json_fault(std::string_view text, std::size_t depth_max, json_flaws& flaws);

/// The same, but also returns the first flaw as an error.
[[nodiscard]] std::string_view json_fault(std::string_view text,
                                          std::size_t depth_max);

/// The value in `text`, without the space around it.
[[nodiscard]] json_value json_root(std::string_view text) noexcept;

/// Iterates over an object or an array. In an array, keys are empty.
class json_walk {
public:
  explicit json_walk(json_value container) noexcept;

  /// Moves to the next element. Returns false at the end.
  bool next() noexcept;

  /// The text between the key's quotes. Escapes are not decoded.
  [[nodiscard]] std::string_view key() const noexcept { return key_; }
  [[nodiscard]] json_value value() const noexcept { return value_; }

private:
  std::string_view rest_;
  std::string_view key_;
  json_value value_;
  bool keyed_ = false;
};

/// Whether all characters in the strings of `json` are complete: no malformed
/// UTF-8, and no lone surrogate (`\uD800` to `\uDFFF`). JavaScript's `slice`
/// creates these when it cuts an emoji in half.
[[nodiscard]] bool json_whole(std::string_view json) noexcept;

/// Returns `json` with U+FFFD in place of each broken character.
[[nodiscard]] std::string json_sanitized(std::string_view json);

/// Whether an object anywhere in `value` has a key twice, however it is
/// escaped. Calls itself for each level, so the depth must have been checked.
[[nodiscard]] bool json_repeats_key(json_value value);

/// Decodes the escapes in `raw`, the text between a string's quotes. A lone
/// surrogate becomes U+FFFD.
[[nodiscard]] std::string json_unescape(std::string_view raw);

/// Whether a key, given as in the JSON, equals `name` once decoded.
[[nodiscard]] bool json_key_is(std::string_view raw_key, std::string_view name);

/// The decoded string, or nothing if the value has another type.
[[nodiscard]] std::optional<std::string> json_string(json_value value);

/// The number, or nothing unless it is an integer in 0..2^64-1 without a
/// decimal point or exponent.
[[nodiscard]] std::optional<std::uint64_t> json_uint(json_value value) noexcept;

/// The boolean, or nothing if the value has another type.
[[nodiscard]] std::optional<bool> json_bool(json_value value) noexcept;

} // namespace caucus
