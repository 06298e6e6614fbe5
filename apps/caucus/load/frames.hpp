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

/// Appends a frame as a client writes it. The mask is zero, which saves time:
/// masks only protect proxies from pages in a browser.
void append_frame(std::string& to, ws_op op, std::string_view payload);

inline constexpr std::uint64_t ws_payload_max = 4 * 1024 * 1024;

// -- the JSON in them ---------------------------------------------------------

/// The parts of one JSON object that a load generator needs.
struct frame_item {
  enum class kind : std::uint8_t { reply, failure, message, heads, other };

  kind type = kind::other;
  std::uint64_t rid = 0; // of an answer
  std::string_view text; // the whole object
};

/// Removes the first object from `frame`, which is a JSON object or an array of
/// them, without spaces. Returns false if there is no complete object. Fast, so
/// that we measure the node and not the generator: the first key says what the
/// object is, so a message's body may contain any key.
[[nodiscard]] bool take_item(std::string_view& frame,
                             frame_item& item) noexcept;

/// All the text behind the first `"key":`. Empty if there is none.
[[nodiscard]] std::string_view
value_after(std::string_view text, std::string_view quoted_key) noexcept;

/// The number behind `"key":`, or 0. Takes the first match anywhere in `text`,
/// so the key must be there only once.
[[nodiscard]] std::uint64_t number_after(std::string_view text,
                                         std::string_view quoted_key) noexcept;

/// The string behind `"key":`, or an empty one. Does not decode escapes.
[[nodiscard]] std::string_view
string_after(std::string_view text, std::string_view quoted_key) noexcept;

} // namespace caucus::cli
