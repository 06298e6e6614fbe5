// The rows that hold a message's text while it is still being streamed, and the
// functions that assemble the message body from them.
#pragma once

#include "model/conversations/entry.hpp"
#include "model/limits/conversations.hpp"

#include <functional>

namespace caucus::storage {

/// The state of a message that is still being streamed. An append rewrites only
/// this small row, so its cost does not grow with the text, and the row count
/// does not grow with the number of appends.
struct stream_row {
  user_id author{};
  std::uint32_t text_at = 0;    // offset of the text in the JSON body
  std::uint32_t body_bytes = 0; // size of the whole JSON body
  std::uint32_t chunks = 0;
  std::string tail{};          // the text after the last chunk
  std::uint64_t appends = 0;   // append count, to detect an idle writer
  bool finds_mentions = false; // parse mentions when the stream closes

  static constexpr std::tuple added_fields{
    added_field{&stream_row::finds_mentions, 3}};

  [[nodiscard]] std::uint32_t length() const noexcept {
    return static_cast<std::uint32_t>(chunks * limits::stream_chunk_bytes
                                      + tail.size());
  }
};

/// An immutable chunk of streamed text. It has exactly
/// limits::stream_chunk_bytes, so it may end inside a UTF-8 character.
struct stream_chunk_row {
  std::string text{};
};

/// Reads the chunk with this number, or returns nullopt if it does not exist.
using chunk_reader
  = std::function<std::optional<stream_chunk_row>(std::uint64_t)>;

/// Returns up to `count` bytes of the text, starting at `offset`. Stops early
/// at a missing chunk.
[[nodiscard]] std::string read_stream_text(const stream_row& stream,
                                           std::size_t offset,
                                           std::size_t count,
                                           const chunk_reader& read_chunk);

/// Inserts the text streamed so far into the stored body of an unfinished
/// message. Returns the text's length, which is less than `stream.length()` if
/// a chunk is missing.
std::uint32_t insert_stream_text(message_entry& message,
                                 const stream_row& stream,
                                 const chunk_reader& read_chunk);

[[nodiscard]] constexpr bool is_inside_character(char byte) noexcept {
  return (static_cast<unsigned char>(byte) & 0xC0) == 0x80;
}

} // namespace caucus::storage
