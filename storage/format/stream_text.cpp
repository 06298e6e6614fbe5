// Assembles the text of a message that is still being streamed, from its
// chunks.
#include "storage/format/stream_text.hpp"

#include "support/encoding/json_escape.hpp"

#include <algorithm>

namespace caucus::storage {

std::string read_stream_text(const stream_row& stream, std::size_t offset,
                             std::size_t count,
                             const chunk_reader& read_chunk) {
  const auto skipped = offset % limits::stream_chunk_bytes;
  std::string text;
  for (auto number = offset / limits::stream_chunk_bytes;
       number <= stream.chunks && text.size() < skipped + count; ++number) {
    if (number == stream.chunks)
      text += stream.tail;
    else if (const auto chunk = read_chunk(number))
      text += chunk->text;
    else
      break;
  }
  return text.substr(std::min(skipped, text.size()), count);
}

std::uint32_t insert_stream_text(message_entry& message,
                                 const stream_row& stream,
                                 const chunk_reader& read_chunk) {
  auto text = read_stream_text(stream, 0, stream.length(), read_chunk);
  // If a chunk of the text is missing, drop the last UTF-8 character, which may
  // have continued in that chunk.
  if (text.size() < stream.length() && !text.empty()) {
    while (text.size() > 1 && is_inside_character(text.back()))
      text.pop_back();
    text.pop_back();
  }
  auto body = message.body.substr(0, stream.text_at);
  const auto rest = std::string_view{message.body}.substr(body.size());
  append_json_escaped(body, text);
  message.body = std::move(body.append(rest));
  return static_cast<std::uint32_t>(text.size());
}

} // namespace caucus::storage
