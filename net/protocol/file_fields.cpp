// Sanitises client-supplied file names and media types.
#include "net/protocol/file_fields.hpp"

#include "model/limits/files.hpp"
#include "support/encoding/utf8.hpp"

#include <algorithm>

namespace caucus::net {

namespace {

std::string drop_name_controls(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const auto piece = first_piece(text);
    if (piece.whole && piece.point >= ' ' && piece.point != 0x7F
        && !disturbs_line(text.substr(0, piece.size)))
      append_utf8(result, piece.point);
    text.remove_prefix(piece.size);
  }
  return result;
}

/// Shortens a name at UTF-8 boundaries, and keeps its end for the extension.
void shorten_file_name(std::string& name) {
  constexpr std::size_t tail_bytes = 16;
  const auto is_inside
    = [&](std::size_t i) { return (name[i] & 0xC0) == 0x80; };
  auto begin = limits::file_name_bytes_max - tail_bytes;
  auto end = name.size() - tail_bytes;
  while (is_inside(begin))
    --begin;
  while (is_inside(end))
    ++end;
  name.erase(begin, end - begin);
}

} // namespace

std::string make_file_name(std::string_view text) {
  auto name
    = line_form(drop_name_controls(text.substr(text.find_last_of("/\\") + 1)));
  if (name.size() > limits::file_name_bytes_max)
    shorten_file_name(name);
  return name.find_first_not_of(". ") == std::string::npos ? "file" : name;
}

std::string make_file_type(std::string_view text) {
  std::string type{text.substr(0, text.find_first_of("; "))};
  for (auto& c : type)
    if (c >= 'A' && c <= 'Z')
      c = static_cast<char>(c - 'A' + 'a');
  constexpr auto allowed = "abcdefghijklmnopqrstuvwxyz0123456789.+-_/";
  const bool is_valid = type.size() <= limits::file_type_bytes_max
                        && std::ranges::count(type, '/') == 1
                        && type.front() != '/' && type.back() != '/'
                        && type.find_first_not_of(allowed) == std::string::npos;
  return is_valid ? type : "application/octet-stream";
}

} // namespace caucus::net
