// The rows with the text of an open message, and how they make its body.
#pragma once

#include "model/conversations/entry.hpp"
#include "model/limits/conversations.hpp"

#include <functional>

namespace caucus::storage {

/// An append rewrites only this small row. So its cost does not grow with the
/// text, and the number of rows does not grow with the number of appends.
struct stream_row {
  user_id author{};
  std::uint32_t text_at = 0;    // as in stream_start
  std::uint32_t body_bytes = 0; // of the whole body, as JSON
  std::uint32_t chunks = 0;
  std::string tail{};          // the text after the last chunk
  std::uint64_t appends = 0;   // stands still while the writer is silent
  bool finds_mentions = false; // in the text, at the close

  static constexpr std::tuple added_fields{
    added_field{&stream_row::finds_mentions, 3}};

  [[nodiscard]] std::uint32_t length() const noexcept {
    return static_cast<std::uint32_t>(chunks * limits::stream_chunk_bytes
                                      + tail.size());
  }
};

/// Exactly limits::stream_chunk_bytes of text, so it may end within a
/// character. It never changes.
struct stream_chunk_row {
  std::string text{};
};

/// Reads the chunk with this number. Empty: it does not exist.
using chunk_reader
  = std::function<std::optional<stream_chunk_row>(std::uint64_t)>;

/// Returns up to `count` bytes of the text, from `offset` on. It ends early at
/// a chunk that is missing.
[[nodiscard]] std::string read_stream_text(const stream_row& stream,
                                           std::size_t offset,
                                           std::size_t count,
                                           const chunk_reader& read_chunk);

/// Puts the text so far into an open message as it is stored. Returns the
/// length of that text: less than `stream.length()` if a chunk is missing.
std::uint32_t insert_stream_text(message_entry& message,
                                 const stream_row& stream,
                                 const chunk_reader& read_chunk);

[[nodiscard]] constexpr bool is_inside_character(char byte) noexcept {
  return (static_cast<unsigned char>(byte) & 0xC0) == 0x80;
}

} // namespace caucus::storage
