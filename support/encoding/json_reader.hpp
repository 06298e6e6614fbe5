// A zero-copy JSON reader (RFC 8259). Values are views into the input, so a
// message body is preserved byte for byte. JSON libraries reject lone
// surrogates, and do not keep the original bytes.
#pragma once

#include "support/expected.hpp"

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

/// A value's raw JSON, without surrounding whitespace. Create it only from
/// input that `validate_json` has accepted: the functions below do not
/// validate it again.
struct json_value {
  json_kind kind = json_kind::null;
  std::string_view raw;
};

/// An error that invalidates one command, but not the other commands in the
/// same WebSocket message.
struct json_flaw {
  std::size_t at = 0; // byte offset in the JSON
  std::string_view why;
};

using json_flaws = std::vector<json_flaw>; // sorted by `at`

/// Validates that `text` is one JSON value. Does not check strings for invalid
/// Unicode: see `json_whole`. Values nested deeper than `depth_max`, and
/// numbers outside the range of a double, are reported in `flaws`.
expected<void, std::string_view>
validate_json(std::string_view text, std::size_t depth_max, json_flaws& flaws);

/// Like the overload above, but also returns an error for excessive nesting or
/// an out-of-range number.
expected<void, std::string_view> validate_json(std::string_view text,
                                               std::size_t depth_max);

/// The top-level value in `text`, without surrounding whitespace.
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

/// Whether all strings in `json` are valid Unicode: no malformed UTF-8, and no
/// lone surrogates (`\uD800` to `\uDFFF`). JavaScript's `slice` produces lone
/// surrogates when it splits an emoji.
[[nodiscard]] bool json_whole(std::string_view json) noexcept;

/// Returns `json` with each invalid Unicode sequence replaced with U+FFFD.
[[nodiscard]] std::string json_sanitized(std::string_view json);

/// Whether any object in `value` has duplicate keys, after unescaping.
/// Recursive, so the nesting depth must already have been checked.
[[nodiscard]] bool json_repeats_key(json_value value);

/// Decodes the escapes in `raw`, the text between a string's quotes. A lone
/// surrogate becomes U+FFFD.
[[nodiscard]] std::string json_unescape(std::string_view raw);

/// Whether the raw JSON key equals `name` after unescaping.
[[nodiscard]] bool json_key_is(std::string_view raw_key, std::string_view name);

/// The decoded string, or nothing if the value has another type.
[[nodiscard]] std::optional<std::string> json_string(json_value value);

/// The number, or nothing unless it is an integer in 0..2^64-1 without a
/// decimal point or exponent.
[[nodiscard]] std::optional<std::uint64_t> json_uint(json_value value) noexcept;

/// The boolean, or nothing if the value has another type.
[[nodiscard]] std::optional<bool> json_bool(json_value value) noexcept;

} // namespace caucus
