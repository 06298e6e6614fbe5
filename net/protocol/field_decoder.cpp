// Dispatches to the `field_reader` method for each field type and schema.
#include "net/protocol/field_decoder.hpp"

#include "net/protocol/frame_codec.hpp"
#include "support/text.hpp"

#include <algorithm>

namespace caucus::net {

void field_decoder::check(bool condition, const char* why) {
  if (!condition)
    in_.fail(errc::bad_request, why);
}

void field_decoder::exclusive(const char* one, const char* other) {
  if (has(one) && has(other))
    in_.wrong(one, std::string{"and `"} + other + "` are mutually exclusive");
}

bool field_decoder::is_present(const api::field& field) {
  return has(field.name)
         || (field.shape.kind == api::form::data
             && in_.data(field.name)); // explicit null
}

/// `need::required` rejects both absent and empty values. So a field that may
/// be empty is read as optional if it is present.
field_reader::need field_decoder::need_of(const api::field& field,
                                          std::uint64_t size_min) {
  return size_min > 0 || !has(field.name) ? field_reader::need::required
                                          : field_reader::need::optional;
}

std::uint64_t field_decoder::read_number(const api::field& field,
                                         std::uint64_t type_max) {
  const auto& shape = field.shape;
  const auto max = std::min(shape.max, type_max);
  const bool clamps = shape.kind == api::form::clamped;
  const auto value
    = in_.number(field.name, field_reader::need::required).value_or(0);
  if ((value >= shape.min && (value <= max || clamps))
      || (value == 0 && shape.allows_zero))
    return std::min(value, max);
  const auto least = std::to_string(shape.min);
  if (shape.rejection != nullptr)
    in_.wrong(field.name, shape.rejection);
  else if (clamps || max == api::unbounded)
    in_.wrong(field.name, "must be at least " + least);
  else
    in_.wrong(field.name, "must be " + least + " to " + std::to_string(max));
  return 0;
}

std::string field_decoder::read_text(const api::field& field) {
  const auto name = field.name;
  const auto max = field.shape.max;
  const auto how = [&] { return need_of(field, field.shape.min); };
  switch (field.shape.kind) {
    case api::form::prose: return in_.prose(name, max, how());
    case api::form::label: return in_.label(name, max, how());
    case api::form::opaque: return in_.opaque(name, max, how());
    case api::form::line: return in_.line(name, max, how());
    case api::form::url: return in_.url(name, max);
    case api::form::hex: return in_.hex(name, max);
    case api::form::base64url: return in_.base64url(name, max);
    case api::form::json_object: return in_.object(name, max);
    case api::form::data: return in_.data(name).value_or("");
    case api::form::event_name: {
      static const auto events = feed_event_names();
      return std::string{events[in_.word(name, events)]};
    }
    default: return in_.text(name, max, how());
  }
}

void field_decoder::read(const api::field& field, std::string& value) {
  value = read_text(field);
  if (value.size() < field.shape.min)
    in_.wrong(field.name, "is too short");
}

void field_decoder::read(const api::field& field, bool& value) {
  value = in_.flag(field.name);
}

void field_decoder::read(const api::field& field, user_id& value) {
  value = in_.user(field.name);
}

void field_decoder::read(const api::field& field, conv_id& value) {
  value = in_.conv(field.name);
}

void field_decoder::read(const api::field& field, file_id& value) {
  const auto& shape
    = field.shape.kind == api::form::by_type ? api::file : field.shape;
  value = file_id{in_.text(field.name, shape.max, need_of(field, shape.min))};
  if (!value.value().empty() && !valid_file_id(value.value()))
    in_.wrong(field.name, "is not a valid file id");
}

void field_decoder::read(const api::field& field, message_seq& value) {
  const auto& shape
    = field.shape.kind == api::form::by_type ? api::seq : field.shape;
  value = in_.seq(field.name, shape.min);
}

void field_decoder::read(const api::field& field, message_id& value) {
  constexpr std::size_t digits_max = 20;
  const auto text
    = in_.text(field.name, digits_max, field_reader::need::required);
  value = message_id{parse_number<message_id::rep>(text).value_or(0)};
  if (value == message_id{} || text.starts_with('0'))
    in_.wrong(field.name, "must be the `id` of a message");
}

void field_decoder::read(const api::field& field, right_patch& value) {
  const right_set allowed(static_cast<right_set::rep>(field.shape.choices));
  value = in_.rights(field.name, allowed & all_rights);
}

void field_decoder::read(const api::field& field, frame::since_list& value) {
  value = in_.since(field.name);
}

void field_decoder::read(const api::field& field, std::vector<user_id>& value) {
  const auto& shape = field.shape;
  value = in_.users(field.name, shape.items_max,
                    need_of(field, shape.items_min), shape.too_many_users);
}

} // namespace caucus::net
