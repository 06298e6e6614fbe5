// Keeps JSON as text, and parses each level when it is first read.
#include "tests/simulator/clients/json.hpp"

#include "support/encoding/json_escape.hpp"
#include "support/encoding/json_reader.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace caucus::simulator {

struct json::node {
  std::string raw = "null";
  bool is_expanded = false;
  std::string text;
  std::vector<std::string> keys;
  std::vector<json> items;
};

json::json(const std::string& text) {
  std::string quoted = "\"";
  append_json_escaped(quoted, text);
  *this = parse(quoted + '"');
}

json::json(std::initializer_list<field> fields) : json(parse("{}")) {
  for (const auto& [key, value] : fields)
    *this = with(key, value);
}

json::json(const std::vector<std::string>& texts)
  : json(array(std::vector<json>(texts.begin(), texts.end()))) {}

json json::parse(std::string_view text) {
  json result;
  if (!text.empty() && text != "null") {
    result.node_ = std::make_shared<node>();
    result.node_->raw = text;
  }
  return result;
}

json json::array(const std::vector<json>& items) {
  std::string text;
  for (const auto& item : items)
    text += (text.empty() ? "" : ",") + item.raw();
  return parse('[' + text + ']');
}

json json::with(const std::string& key, const json& value) const {
  if (!value.node_)
    return *this;
  auto text = node_ && raw() != "{}" ? raw() : "{";
  if (text.size() > 1)
    text.back() = ',';
  return parse(text + '"' + key + "\":" + value.raw() + '}');
}

const json::node& json::expand() const {
  static const node null;
  if (!node_)
    return null;
  if (std::exchange(node_->is_expanded, true))
    return *node_;
  const auto root = json_root(node_->raw);
  node_->text = json_string(root).value_or("");
  if (root.kind == json_kind::object || root.kind == json_kind::array)
    for (json_walk walk{root}; walk.next();) {
      if (root.kind == json_kind::object)
        node_->keys.push_back(json_unescape(walk.key()));
      node_->items.push_back(parse(walk.value().raw));
    }
  return *node_;
}

const json& json::operator[](const char* key) const {
  static const json null;
  const auto& self = expand();
  const std::string_view wanted = key;
  for (std::size_t i = 0; i < self.keys.size(); ++i)
    if (self.keys[i] == wanted)
      return self.items[i];
  return null;
}

const std::string& json::raw() const {
  return node_ ? node_->raw : expand().raw;
}

const std::string& json::text() const {
  return expand().text;
}

std::int64_t json::number() const {
  return std::strtoll(raw().c_str() + (raw()[0] == '"'), nullptr, 10);
}

const std::vector<std::string>& json::keys() const {
  return expand().keys;
}

const std::vector<json>& json::items() const {
  return expand().items;
}

bool json::contains(const std::string& text) const {
  return std::ranges::count(items(), text, &json::text) > 0;
}

} // namespace caucus::simulator
