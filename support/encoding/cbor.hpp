// Converts between JSON and CBOR (RFC 8949, section 6). Internally, the server
// uses only JSON: docs/internals/decisions/0047*.
#pragma once

#include "support/bytes.hpp"
#include "support/encoding/json_reader.hpp"
#include "support/expected.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

namespace caucus {

/// Whether a client's WebSocket message is CBOR. The first byte decides: no
/// UTF-8 text, and so no JSON, can start with the first byte of a CBOR map or
/// array.
[[nodiscard]] inline bool is_cbor_frame(std::string_view frame) noexcept {
  return !frame.empty() && (static_cast<unsigned char>(frame[0]) >> 6) == 2;
}

/// Converts the CBOR value in `bytes` and appends it to `json`. Fails if the
/// CBOR is invalid.
///
/// Unsupported values are replaced with null, or "" for keys, and reported in
/// `flaws`: byte strings, tags, integers beyond 64 bits, NaN, non-string keys,
/// and values nested deeper than `depth_max`. `undefined` silently becomes
/// null. As in `validate_json`, strings are not checked for invalid Unicode.
/// The output is at most 8 times the size of the input.
expected<void, std::string_view> cbor_to_json(std::string_view bytes,
                                              std::size_t depth_max,
                                              std::string& json,
                                              json_flaws& flaws);

/// Converts JSON to definite-length CBOR. `json` must be server-generated or
/// validated by `validate_json`. Integers that fit neither int64 nor uint64
/// become doubles.
[[nodiscard]] std::string json_to_cbor(std::string_view json);

/// Appends a CBOR array header. The caller must then append `count` values.
void append_cbor_array(std::string& cbor, std::uint64_t count);

/// Caches the CBOR encoding of an I/O thread's recent outgoing events, so that
/// an event sent to many sockets is converted only once.
class cbor_frames {
public:
  /// Returns the CBOR encoding of `json`, and caches it if other sockets share
  /// the same JSON.
  [[nodiscard]] shared_bytes of(const shared_bytes& json);

  /// The number of cached CBOR encodings, at most `copies_max`.
  [[nodiscard]] std::size_t size() const noexcept { return copies_.size(); }

  static constexpr std::size_t copies_max = 128;

private:
  std::unordered_map<shared_bytes, shared_bytes> copies_; // keyed by JSON
};

} // namespace caucus
