// Streamed messages, whose text grows until they are closed
// (docs/internals/decisions/0071-streamed-messages.md).
#pragma once

#include "model/conversations/message.hpp"
#include "model/error.hpp"

namespace caucus {

/// Whether a streamed message is still growing, or how it ended. The values are
/// stored on disk, so never renumber them.
enum class stream_status : std::uint8_t {
  open = 0,
  done = 1,
  cancelled = 2,
  failed = 3,
  last = failed,
};

[[nodiscard]] constexpr std::string_view
to_string(stream_status status) noexcept {
  return name_in({"open", "done", "cancelled", "failed"}, status);
}

struct stream_state {
  stream_status status = stream_status::open;
  /// The text length in UTF-8 bytes. Stored with the message only once the
  /// stream has ended.
  std::uint32_t length = 0;

  bool operator==(const stream_state&) const = default;
};

/// The initial text of a streamed message. It is split from the body, whose
/// `text` field is left empty, so that the state machine need not parse JSON.
struct stream_start {
  // Where the streamed text belongs in the message's JSON body: the byte offset
  // between the quotes of the empty `text` value.
  std::uint32_t text_at = 0;
  std::string text{}; // the `text` value that the client sent
};

/// The result of appending text to a streamed message, or of closing one that
/// is already closed.
struct stream_outcome {
  errc error = errc::none;
  std::string reason{}; // the error message for the client
  stream_state state{};
  std::uint32_t added = 0; // trailing bytes of the append that were new

  bool operator==(const stream_outcome&) const = default;
};

} // namespace caucus
