// Parses incoming webhook payloads in the Slack and Mattermost formats.
#pragma once

#include "model/ids.hpp"
#include "support/expected.hpp"

namespace caucus::net {

struct hook_payload {
  /// One `{"text", "color"?}` body per message. Long text is split into several
  /// messages.
  std::vector<std::string> bodies{};
  std::string username{}; // a valid display name, or empty
  std::vector<user_id> mentions{};
};

/// `body` is JSON, or a URL-encoded or multipart form with JSON in its
/// `payload` field. The format is detected from the content, because many
/// scripts send the wrong `Content-Type`.
[[nodiscard]] expected<hook_payload> read_hook_payload(std::string_view body);

} // namespace caucus::net
