// Interface of the actor that fetches link previews.
#pragma once

#include "actors/messages/interfaces/push.hpp"
#include "model/conversations/link_preview.hpp"

namespace caucus {

struct fetch_link {
  user_id user;
  std::string url;
};

struct fetched_link {
  std::optional<link_preview_data> preview{}; // `card->picture` is not set yet
  std::string picture{};                      // image data, or empty
  std::string picture_type{};
  std::string picture_sha256{};
};

/// PREVIEWER: one per node. Has a dedicated thread, because it parses HTML.
using previewer_actor = caf::typed_actor<
  // Fetches a preview. Fails with errc::rate_limited if the user is throttled.
  caf::result<fetched_link>(fetch_link),
  // INTERNAL: a web server's response, from the HTTP client thread.
  caf::result<void>(push_done)>;

} // namespace caucus
