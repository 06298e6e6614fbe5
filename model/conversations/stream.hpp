// Streamed messages, whose text grows until they are closed
// (docs/internals/decisions/0071-streamed-messages.md).
#pragma once

#include "model/conversations/message.hpp"
#include "model/error.hpp"

namespace caucus {

/// Numbers are on disk: never renumber.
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
  /// Of the text, in bytes of UTF-8. An entry has it only after the close.
  std::uint32_t length = 0;

  bool operator==(const stream_state&) const = default;
};

/// Comes with a body whose `text` is empty, so that apply reads no JSON.
struct stream_start {
  std::uint32_t text_at = 0; // in the body: between the quotes of `text`
  std::string text{};        // what the client had there
};

/// What became of one append, or of a close that came too late.
struct stream_outcome {
  errc error = errc::none;
  std::string reason{}; // as in apply_result
  stream_state state{};
  std::uint32_t added = 0; // bytes at the end of the append that were new

  bool operator==(const stream_outcome&) const = default;
};

} // namespace caucus
