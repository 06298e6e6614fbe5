// An immutable JSON value that is cheap to copy and to compile. An absent field
// reads as null, zero, false or empty, which is how the protocol omits them.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::simulator {

class json {
public:
  struct field;

  json() = default;
  json(const std::string& text);
  json(const char* text) : json(std::string{text}) {}
  json(bool flag) : json(parse(flag ? "true" : "false")) {}
  json(std::integral auto number) : json(parse(std::to_string(number))) {}
  /// An object. Null fields are omitted.
  json(std::initializer_list<field> fields);
  json(const std::vector<std::string>& texts);

  static json parse(std::string_view text);
  static json array(const std::vector<json>& items);
  /// A copy of this object with one more field, unless `value` is null.
  [[nodiscard]] json with(const std::string& key, const json& value) const;

  /// False for null and for `false`.
  explicit operator bool() const { return node_ && raw() != "false"; }
  bool operator==(const json& other) const { return raw() == other.raw(); }
  const json& operator[](const char* key) const;
  [[nodiscard]] const std::string& raw() const;
  [[nodiscard]] const std::string& text() const;
  /// Also reads a decimal string, such as a message id.
  [[nodiscard]] std::int64_t number() const;
  [[nodiscard]] const std::vector<std::string>& keys() const;
  [[nodiscard]] const std::vector<json>& items() const;
  [[nodiscard]] bool contains(const std::string& text) const;

private:
  struct node;
  [[nodiscard]] const node& expand() const;

  std::shared_ptr<node> node_;
};

struct json::field {
  field(const char* name, json content)
    : key(name), value(std::move(content)) {}

  const char* key;
  json value;
};

} // namespace caucus::simulator
