// Reads and writes WebSocket frames, and reads the JSON in them.
#include "apps/caucus/load/frames.hpp"

#include "support/bytes.hpp"
#include "support/text.hpp"

#include <algorithm>

namespace caucus::cli {

namespace {

constexpr std::uint8_t last_bit = 0x80;
constexpr std::uint8_t reserved_bits = 0x70;
constexpr std::uint8_t mask_bit = 0x80;
constexpr std::uint8_t two_bytes = 126;
constexpr std::uint8_t eight_bytes = 127;

} // namespace

ws_next take_frame(std::string_view& bytes, ws_frame& out) noexcept {
  if (bytes.size() < 2)
    return ws_next::incomplete;
  const auto first = static_cast<std::uint8_t>(bytes[0]);
  const auto second = static_cast<std::uint8_t>(bytes[1]);
  // No extension was negotiated, and a server must not mask its frames.
  if ((first & reserved_bits) != 0 || (second & mask_bit) != 0)
    return ws_next::broken;
  std::size_t head = 2;
  std::uint64_t size = second;
  if (second >= two_bytes) {
    head += second == eight_bytes ? 8 : 2;
    if (bytes.size() < head)
      return ws_next::incomplete;
    size = read_big_endian(bytes.substr(2, head - 2));
  }
  if (size > ws_payload_max)
    return ws_next::broken;
  if (bytes.size() - head < size)
    return ws_next::incomplete;
  out = {.op = static_cast<ws_op>(first & 0x0FU),
         .last = (first & last_bit) != 0,
         .payload = bytes.substr(head, size)};
  bytes.remove_prefix(head + size);
  return ws_next::frame;
}

void append_frame(std::string& to, ws_op op, std::string_view payload) {
  to += static_cast<char>(last_bit | static_cast<std::uint8_t>(op));
  if (payload.size() < two_bytes) {
    to += static_cast<char>(mask_bit | payload.size());
  } else if (payload.size() <= 0xFFFF) {
    to += static_cast<char>(mask_bit | two_bytes);
    append_big_endian(to, payload.size(), 2);
  } else {
    to += static_cast<char>(mask_bit | eight_bytes);
    append_big_endian(to, payload.size(), 8);
  }
  to.append(4, '\0');
  to += payload;
}

// -- JSON payloads ------------------------------------------------------------

namespace {

constexpr auto npos = std::string_view::npos;

/// Finds the closing quote of the string that begins at `start`.
std::size_t end_of_string(std::string_view text, std::size_t start) noexcept {
  constexpr std::size_t short_one = 8; // a loop beats find() on short keys
  for (auto at = start;; ++at) {
    const auto near = std::min(text.size(), at + short_one);
    while (at < near && text[at] != '"')
      ++at;
    if (at == near)
      at = text.find('"', at);
    if (at == npos)
      return at;
    // After an odd number of backslashes, the quote belongs to the string.
    auto before = at;
    while (before > start && text[before - 1] == '\\')
      --before;
    if ((at - before) % 2 == 0)
      return at;
  }
}

/// The length of the object at the beginning of `text`, or npos.
std::size_t size_of_object(std::string_view text) noexcept {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto c = text[at];
    if (c == '"') {
      at = end_of_string(text, at + 1);
      if (at == npos)
        return npos;
    } else if (c == '{') {
      ++depth;
    } else if (c == '}' && --depth == 0) {
      return at + 1;
    }
  }
  return npos;
}

frame_item::kind kind_of(std::string_view text) noexcept {
  if (text.starts_with(R"({"re":)")) {
    const auto second_key = std::min(text.find(','), text.size());
    return text.substr(second_key).starts_with(R"(,"ok")")
             ? frame_item::kind::reply
             : frame_item::kind::failure;
  }
  if (text.starts_with(R"({"ev":"message")"))
    return frame_item::kind::message;
  return text.starts_with(R"({"ev":"heads")") ? frame_item::kind::heads
                                              : frame_item::kind::other;
}

} // namespace

std::string_view value_after(std::string_view text,
                             std::string_view key) noexcept {
  const auto found = text.find(key);
  if (found == npos)
    return {};
  text.remove_prefix(found + key.size());
  return text.substr(std::min(text.find_first_not_of(" :"), text.size()));
}

bool take_item(std::string_view& frame, frame_item& item) noexcept {
  frame.remove_prefix(std::min(frame.find_first_not_of("[,"), frame.size()));
  const auto size = frame.starts_with('{') ? size_of_object(frame) : npos;
  if (size == npos)
    return false;
  item.text = frame.substr(0, size);
  item.type = kind_of(item.text);
  const auto responses = item.type == frame_item::kind::reply
                         || item.type == frame_item::kind::failure;
  item.rid = responses ? number_after(item.text, R"("re")") : 0;
  frame.remove_prefix(size);
  return true;
}

std::uint64_t number_after(std::string_view text,
                           std::string_view quoted_key) noexcept {
  return leading_number(value_after(text, quoted_key));
}

std::string_view string_after(std::string_view text,
                              std::string_view quoted_key) noexcept {
  const auto value = value_after(text, quoted_key);
  if (!value.starts_with('"'))
    return {};
  return value.substr(1, value.find('"', 1) - 1);
}

} // namespace caucus::cli
