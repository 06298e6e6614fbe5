// Reads what programs post to the incoming hooks of Slack and Mattermost.
#pragma once

#include "model/ids.hpp"
#include "support/expected.hpp"

namespace caucus::net {

struct hook_payload {
  /// `{"text", "color"?}` for each message. Only a long text has several.
  std::vector<std::string> bodies{};
  std::string username{}; // a valid display name, or empty
  std::vector<user_id> mentions{};
};

/// `body` is JSON, or a form of either kind whose field `payload` is JSON. The
/// bytes decide, because many scripts send a wrong `Content-Type`.
[[nodiscard]] expected<hook_payload> read_hook_payload(std::string_view body);

} // namespace caucus::net
