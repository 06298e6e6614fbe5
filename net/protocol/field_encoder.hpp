// Encodes a struct as a JSON object, driven by the struct's `describe` method.
#pragma once

#include "model/contract/visitor.hpp"
#include "support/encoding/json_writer.hpp"

namespace caucus::net {

/// Appends fields to a JSON object. The caller writes the braces.
class field_encoder : public api::visitor<field_encoder> {
public:
  explicit field_encoder(std::string& out) noexcept : out_(out) {}

  /// Not inlined, because hundreds of call sites share a few instantiations.
  [[gnu::noinline]] void visit(const api::field& field, const auto& value) {
    if (field.is_required || is_set(value)) {
      start(field.name);
      write(value, field.shape);
    }
  }

  void event(const char* name, const char*, const char* = "") {
    required("ev", std::string_view{name});
  }
  void entries_of(const conv_id& conv) noexcept { conv_ = &conv; }
  void include_json(std::string_view object) {
    json_fields{out_}.inner(object);
  }

  using visitor::include;
  /// Encodes a conversation entry for a history page, where messages have no
  /// event type field (`ev`).
  void include(const conv_entry& entry);

private:
  template <class T>
  static bool is_set(const T& value) {
    if constexpr (api::optional_type<T>)
      return static_cast<bool>(value);
    else if constexpr (requires { value.empty(); })
      return !value.empty();
    else if constexpr (requires { value != T{}; })
      return value != T{};
    else
      return true;
  }

  void start(std::string_view name);
  void write_text(std::string_view text, const api::schema& shape);
  void write(double value, const api::schema&);
  void write(const right_set& rights, const api::schema&);
  void write(const right_overrides& overrides, const api::schema&);

  template <class T>
  void write(const T& value, const api::schema& shape) {
    if constexpr (api::optional_type<T>) {
      if (value)
        write(*value, shape);
      else
        out_.append("null");
    } else if constexpr (std::is_integral_v<T> || api::id_type<T>) {
      append_value(out_, value);
    } else if constexpr (std::is_enum_v<T>) {
      write_text(to_string(value), shape);
    } else if constexpr (api::text_type<T>) {
      write_text(value, shape);
    } else if constexpr (api::list_type<T>) {
      append_list(out_, value,
                  [&](const auto& item) { this->write(item, shape); });
    } else {
      out_.push_back('{');
      if constexpr (api::map_type<T>)
        write_pairs(value, shape);
      else
        include(value);
      out_.push_back('}');
    }
  }

  void write_pairs(const auto& pairs, const api::schema& shape) {
    for (const auto& [key, value] : pairs) {
      if (out_.back() != '{')
        out_.push_back(',');
      write(key, api::by_type);
      out_.push_back(':');
      write(value, shape);
    }
  }

  std::string& out_;
  const conv_id* conv_ = nullptr;
};

[[nodiscard]] std::string encode_object(const auto& value) {
  std::string result{'{'};
  field_encoder{result}.include(value);
  result.push_back('}');
  return result;
}

} // namespace caucus::net
