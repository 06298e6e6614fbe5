// Reads and writes WebSocket frames (RFC 6455) for a client, and reads the
// node's JSON in them in one pass, without building a tree.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace caucus::cli {

enum class ws_op : std::uint8_t {
  more = 0, // continues the last message
  text = 1,
  binary = 2,
  close = 8,
  ping = 9,
  pong = 10
};

struct ws_frame {
  ws_op op = ws_op::text;
  bool last = true; // whether it ends its message
  std::string_view payload;
};

enum class ws_next : std::uint8_t { frame, incomplete, broken };

/// Removes the first frame from `bytes`; `out` points into the same memory.
/// `incomplete`: wait for more bytes, nothing was removed. `broken`: the frame
/// is not allowed, or larger than `ws_payload_max`.
[[nodiscard]] ws_next take_frame(std::string_view& bytes,
                                 ws_frame& out) noexcept;

/// Appends a client frame. The mask is zero, to save time: masking only
/// protects proxies from scripts in a browser.
void append_frame(std::string& to, ws_op op, std::string_view payload);

inline constexpr std::uint64_t ws_payload_max = 4 * 1024 * 1024;

// -- JSON payloads ------------------------------------------------------------

/// The parts of one JSON object that a load generator needs.
struct frame_item {
  enum class kind : std::uint8_t { reply, failure, message, heads, other };

  kind type = kind::other;
  std::uint64_t rid = 0; // responses only
  std::string_view text; // the whole object
};

/// Removes the first object from `frame`, a compact JSON object or array of
/// objects. Returns false if there is no complete object. Avoids a full parse,
/// so that the generator is not the bottleneck. Only the first key determines
/// the object's kind, so a message body may contain any key.
[[nodiscard]] bool take_item(std::string_view& frame,
                             frame_item& item) noexcept;

/// All the text after the first `"key":`. Empty if there is no match.
[[nodiscard]] std::string_view
value_after(std::string_view text, std::string_view quoted_key) noexcept;

/// The number after `"key":`, or 0. Uses the first match at any depth, so the
/// key must be unique.
[[nodiscard]] std::uint64_t number_after(std::string_view text,
                                         std::string_view quoted_key) noexcept;

/// The string after `"key":`, or an empty string. Does not decode escapes.
[[nodiscard]] std::string_view
string_after(std::string_view text, std::string_view quoted_key) noexcept;

} // namespace caucus::cli
