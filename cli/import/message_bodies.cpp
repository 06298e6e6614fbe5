// Splits a long text into the bodies of several messages.
#include "cli/import/message_bodies.hpp"

#include "model/limits.hpp"
#include "net/encoding/json_reader.hpp"
#include "net/encoding/json_writer.hpp"
#include "net/encoding/utf8.hpp"

namespace caucus::cli {

namespace {

std::string write_body(std::string_view text) {
  std::string body{'{'};
  net::json_fields put{body};
  put("text", text);
  return body + '}';
}

/// The size of the longest beginning of `text` that needs at most `bytes_max`
/// in a JSON string. It ends with a line or a word, if one ends in its second
/// half.
std::size_t find_part_size(std::string_view text, std::size_t bytes_max) {
  std::size_t size = 0;
  std::string escaped;
  for (std::size_t bytes = 0; size < text.size();) {
    const auto piece = net::first_piece(text.substr(size));
    escaped.clear();
    net::append_string(escaped, text.substr(size, piece.size));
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

} // namespace

bool fits_as_body(std::string_view body) {
  // The frame's list, the command, its list of messages, and the message.
  constexpr std::size_t levels_around = 4;
  return !body.empty() && body.size() <= limits::body_bytes_max
         && net::json_fault(body, limits::json_depth_max - levels_around)
              .empty();
}

std::vector<std::string> make_bodies(const old_post& post) {
  if (auto body = write_body(post.text); fits_as_body(body))
    return {std::move(body)};
  const auto bytes_max = limits::body_bytes_max - write_body("").size();
  std::vector<std::string> bodies;
  for (std::string_view text = post.text; !text.empty();) {
    const auto size = find_part_size(text, bytes_max);
    bodies.push_back(write_body(text.substr(0, size)));
    text.remove_prefix(size);
  }
  return bodies;
}

} // namespace caucus::cli
