// Finds where to split text that is too long for one message.
#include "support/encoding/text_parts.hpp"

#include "support/encoding/json_writer.hpp"
#include "support/encoding/utf8.hpp"

namespace caucus {

std::size_t find_part_size(std::string_view text, std::size_t bytes_max) {
  std::size_t size = 0;
  std::string escaped;
  for (std::size_t bytes = 0; size < text.size();) {
    const auto piece = first_piece(text.substr(size));
    escaped.clear();
    append_string(escaped, text.substr(size, piece.size));
    bytes += escaped.size() - 2; // without the quotes
    if (bytes > bytes_max)
      break;
    size += piece.size;
  }
  if (size < text.size())
    for (const char separator : {'\n', ' '})
      if (const auto end = text.substr(0, size).rfind(separator);
          end != text.npos && end >= size / 2)
        return end + 1;
  return size;
}

} // namespace caucus
