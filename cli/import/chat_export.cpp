// Chooses ids and cuts texts, for all kinds of exports.
#include "cli/import/chat_export.hpp"

#include "model/ids.hpp"

#include <algorithm>

namespace caucus::cli {

std::string choose_user_id(id_source wanted, const std::string& name,
                           const std::string& email, const std::string& id) {
  if (wanted == id_source::email && valid_user_id(email))
    return email;
  return wanted != id_source::id && valid_user_id(name) ? name : id;
}

std::string cut_text(std::string text, std::size_t max) {
  if (text.size() <= max)
    return text;
  while (max > 0 && (static_cast<unsigned char>(text[max]) & 0xC0) == 0x80)
    --max;
  text.resize(max);
  return text;
}

std::string first_words(const std::string& text) {
  constexpr std::size_t bytes_max = 80;
  const auto line = text.substr(0, text.find('\n'));
  return line.size() <= bytes_max ? line : cut_text(line, bytes_max) + "...";
}

} // namespace caucus::cli
