// Validation constraints for client protocol fields. A field's C++ type
// determines its JSON type (string, number or array), and its schema adds the
// constraints.
#pragma once

#include "model/error.hpp"

#include <cstdint>
#include <initializer_list>

namespace caucus::api {

/// The kind of validation. See the factory functions below.
enum class form : std::uint8_t {
  by_type,
  text,
  prose,
  label,
  line,
  opaque,
  url,
  hex,
  base64url,
  json_object,
  data,
  any_json,
  event_name,
  number,
  clamped,
  reference,
};

inline constexpr std::uint64_t unbounded = UINT64_MAX;

/// The decoder rejects values that violate the schema with `bad_request`.
/// Responses are checked against their schemas only in tests.
struct schema {
  form kind = form::by_type;
  std::uint64_t min = 0; // a number's value, or a string's length in bytes
  std::uint64_t max = unbounded;
  std::uint64_t choices = unbounded; // bit mask of allowed enum values
  bool allows_zero = false;          // accept 0 even if `min` is higher
  // The error message for an out-of-range number, appended to the field name.
  const char* rejection = nullptr;

  // Bounds on the length of an array. The other constraints apply to each item.
  std::uint64_t items_min = 0;
  std::uint64_t items_max = unbounded;
  errc too_many_users = errc::bad_request;

  // Used only to generate the API reference and the SDKs.
  const char* name = nullptr;
  const char* about = "";
  const char* pattern = nullptr;
  bool is_internal = false; // omit the field from the reference and SDKs

  [[nodiscard]] constexpr schema list(std::uint64_t least,
                                      std::uint64_t most) const {
    auto result = *this;
    result.items_min = least;
    result.items_max = most;
    return result;
  }

  /// Turns the schema into a named type that several fields can reference.
  [[nodiscard]] constexpr schema named(const char* type,
                                       const char* description) const {
    auto result = *this;
    result.name = type;
    result.about = description;
    return result;
  }

  /// Adds a regex for documentation only. The server validates the field in
  /// code.
  [[nodiscard]] constexpr schema matching(const char* regex) const {
    auto result = *this;
    result.pattern = regex;
    return result;
  }

  [[nodiscard]] constexpr schema or_zero() const {
    auto result = *this;
    result.allows_zero = true;
    return result;
  }

  [[nodiscard]] constexpr schema rejected_with(const char* why) const {
    auto result = *this;
    result.rejection = why;
    return result;
  }
};

/// No constraints beyond those of the C++ type.
inline constexpr schema by_type{};
/// An undocumented field that only the server itself sends.
inline constexpr schema internal{.is_internal = true};
/// For responses: the C++ string contains serialised JSON.
inline constexpr schema any_json{form::any_json};

/// A machine-generated string. Control characters and invalid Unicode are
/// rejected.
constexpr schema text(std::uint64_t min, std::uint64_t max) {
  return {form::text, min, max};
}

/// User-written text. Invalid Unicode is replaced with U+FFFD.
constexpr schema prose(std::uint64_t min, std::uint64_t max) {
  return {form::prose, min, max};
}

/// User-written text that appears in lists, such as a title. It is normalised,
/// and must contain a visible character.
constexpr schema label(std::uint64_t min, std::uint64_t max) {
  return {form::label, min, max};
}

/// Like `label`, but the maximum is in code points instead of bytes.
constexpr schema line(std::uint64_t min, std::uint64_t characters_max) {
  return {form::line, min, characters_max};
}

/// A string that may contain control characters, such as a password.
constexpr schema opaque(std::uint64_t min, std::uint64_t max) {
  return {form::opaque, min, max};
}

constexpr schema url(std::uint64_t min, std::uint64_t max) {
  return schema{form::url, min, max}.matching("^https?://");
}

constexpr schema hex(std::uint64_t min, std::uint64_t max) {
  return schema{form::hex, min, max}.matching("^[0-9A-Fa-f]+$");
}

/// A base64url string. The C++ field receives the decoded bytes.
constexpr schema base64url(std::uint64_t bytes) {
  return schema{form::base64url, bytes, bytes}.matching("^[A-Za-z0-9_-]+$");
}

/// A JSON object, kept in serialised form. Exceeding the limit returns
/// `too_large`.
constexpr schema json_object(std::uint64_t bytes_max) {
  return {form::json_object, 0, bytes_max};
}

constexpr schema number(std::uint64_t min, std::uint64_t max = unbounded) {
  return {form::number, min, max};
}

/// A number that is clamped to `max` instead of being rejected.
constexpr schema clamped(std::uint64_t min, std::uint64_t max) {
  return {form::clamped, min, max};
}

constexpr schema list(std::uint64_t min, std::uint64_t max = unbounded,
                      errc too_many_users = errc::bad_request) {
  return {.items_min = min, .items_max = max, .too_many_users = too_many_users};
}

template <class Enum>
constexpr schema one_of(std::initializer_list<Enum> values) {
  schema result{.choices = 0};
  for (const auto value : values)
    result.choices |= std::uint64_t{1} << static_cast<unsigned>(value);
  return result;
}

template <class Enum>
constexpr schema all_but(std::initializer_list<Enum> values) {
  return {.choices = ~one_of(values).choices};
}

/// A reference to a union type defined in scripts/contract/dump.cpp.
constexpr schema reference(const char* name) {
  return {.kind = form::reference, .name = name};
}

/// Includes an optional response field if and only if `condition` holds, even
/// if `value` is 0 or false.
template <class Value>
const Value* when(bool condition, const Value& value) {
  return condition ? &value : nullptr;
}

} // namespace caucus::api
