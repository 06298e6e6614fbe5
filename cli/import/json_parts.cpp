// Reads parts of JSON that may have any form.
#include "cli/import/json_parts.hpp"

#include <nlohmann/json.hpp>

namespace caucus::cli {

using nlohmann::json;

json parse_json(const std::string& text) {
  auto result = json::parse(text, nullptr, false);
  return result.is_discarded() ? json{} : result;
}

const json& part_of(const json& from, const char* name) {
  static const json nothing;
  const auto found = from.find(name); // the end if `from` is no object
  return found == from.end() ? nothing : *found;
}

const json& list_in(const json& from, const char* name) {
  static const auto nothing = json::array();
  const auto& found = part_of(from, name);
  return found.is_array() ? found : nothing;
}

std::string text_of(const json& value) {
  return value.is_string() ? value.get<std::string>() : std::string{};
}

std::string text_in(const json& from, const char* name) {
  return text_of(part_of(from, name));
}

bool flag_in(const json& from, const char* name) {
  const auto& found = part_of(from, name);
  return found.is_boolean() && found.get<bool>();
}

} // namespace caucus::cli
