// Checks and normalises the fields of the few commands that need it.
#include "net/protocol/command_rules.hpp"

#include "net/protocol/field_decoder.hpp"
#include "net/protocol/file_fields.hpp"
#include "support/encoding/utf8.hpp"
#include "support/text.hpp"

#include <set>

namespace caucus::net {

namespace {

std::optional<json_value> find_body_text(std::string_view body) {
  for (json_walk walk{json_root(body)}; walk.next();)
    if (json_key_is(walk.key(), "text"))
      return walk.value();
  return std::nullopt;
}

/// Rejects duplicate `text` keys, ignoring case. Go and .NET match JSON keys
/// case-insensitively, so a moderation webhook could otherwise inspect
/// different text from what members receive.
void reject_second_text(field_reader& in, std::string_view body) {
  std::size_t texts = 0;
  for (json_walk walk{json_root(body)}; walk.next();)
    if (ascii_lowercase(json_unescape(walk.key())) == "text" && ++texts > 1)
      in.fail(errc::bad_request, "`body` has a duplicate `text` key");
}

/// Rejects a body whose only field is a `text` of invisible characters. An
/// empty string is allowed, because that is how clients remove an image's
/// caption.
void reject_invisible_text(field_reader& in, std::string_view body) {
  json_walk walk{json_root(body)};
  if (!walk.next() || !json_key_is(walk.key(), "text"))
    return;
  if (const auto text = json_string(walk.value());
      text && !text->empty() && !shows_something(*text) && !walk.next())
    in.fail(errc::bad_request, "This message has only invisible characters.");
}

// A streamed message's initial text always fits its size limit: JSON
// re-escaping at most triples its size.
static_assert(3 * limits::body_bytes_max < limits::stream_body_bytes_max);

/// Extracts a streamed message's text from its body, so that the state machine
/// does not need to parse JSON.
void begin_stream(field_reader& in, frame::msg_send& send) {
  // Reject unpaired surrogates, because replacing them would shift the offsets
  // at which the client appends text.
  in.reject_lone_surrogates("body");
  auto& body = send.body;
  if (!find_body_text(body))
    body.insert(1, json_walk{json_root(body)}.next() ? R"("text":"",)"
                                                     : R"("text":"")");
  reject_second_text(in, body);
  const auto value = find_body_text(body).value_or(json_value{});
  if (auto text = json_string(value)) {
    const auto at
      = static_cast<std::uint32_t>(value.raw.data() - body.data() + 1);
    send.stream = stream_start{at, std::move(*text)};
    body.erase(at, value.raw.size() - 2);
  } else {
    in.fail(errc::bad_request, "with `stream`, `body.text` must be a string");
  }
}

bool has_setting(const frame::conv_update& update) {
  return update.title || update.topic || update.open || update.data
         || update.keep_messages_s || update.avatar || update.policy;
}

} // namespace

void apply_rules(field_reader& in, frame::msg_send& send) {
  reject_second_text(in, send.body);
  if (send.stream)
    begin_stream(in, send);
  else if (send.files.empty())
    reject_invisible_text(in, send.body);
}

void apply_rules(field_reader& in, frame::msg_edit& edit) {
  reject_second_text(in, edit.body);
  reject_invisible_text(in, edit.body);
}

void apply_rules(field_reader& in, frame::msg_append& append) {
  in.reject_lone_surrogates("text");
  if (append.text.size() > limits::body_bytes_max)
    in.fail(errc::too_large, "one append may have at most "
                               + std::to_string(limits::body_bytes_max)
                               + " bytes of `text`");
}

void apply_rules(field_reader& in, frame::msg_react& react) {
  // 1.0.0-rc.1 stored reactions with whitespace that `reaction_form` now
  // strips. Skip normalisation on removal, so that users can still remove them.
  if (react.on || !has_whitespace(react.text))
    react.text = reaction_form(in.label("reaction", api::reaction.max));
}

void apply_rules(field_reader& in, frame::msg_import& batch) {
  for (auto& message : batch.messages) {
    std::size_t users = 0;
    for (auto& reaction : message.reactions) {
      reaction.text = reaction_form(reaction.text);
      users += reaction.users.size();
    }
    if (users > limits::reaction_users_max)
      in.wrong("users", "has too many users");
  }
}

void apply_rules(field_reader&, frame::msg_report& report) {
  report.reason = line_form(report.reason);
}

void apply_rules(field_reader& in, frame::conv_update& update) {
  if (!has_setting(update))
    in.fail(errc::bad_request, "specify `role`, or a setting such as `title`");
}

void apply_rules(field_reader& in, frame::conv_roles&) {
  frame::conv_update settings;
  decode_fields(in, settings);
  if (has_setting(settings))
    in.wrong("role", "cannot be combined with group settings");
}

void apply_rules(field_reader& in, frame::push_register& push) {
  // Reject control characters, because the device name is printed in operators'
  // terminals.
  if (disturbs_line(push.device.device))
    in.wrong("device", "has control characters");
  if (push.device.kind == push_kind::apns) // the token becomes part of a URL
    in.hex("token", limits::push_secret_bytes_max);
}

void apply_rules(field_reader&, frame::file_begin& file) {
  file.name = make_file_name(file.name);
  file.type = make_file_type(file.type);
}

void apply_rules(field_reader&, frame::file_link& link) {
  const std::set<file_id> unique{link.ids.begin(), link.ids.end()};
  link.ids.assign(unique.begin(), unique.end());
}

} // namespace caucus::net
