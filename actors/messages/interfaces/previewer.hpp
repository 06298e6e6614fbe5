// The messages of the actor that fetches the cards of links.
#pragma once

#include "actors/messages/interfaces/push.hpp"
#include "model/conversations/link_preview.hpp"

namespace caucus {

struct fetch_link {
  user_id user;
  std::string url;
};

struct fetched_link {
  std::optional<link_card> card{}; // its `picture` is still empty
  std::string picture{};           // the bytes; empty: there is none
  std::string picture_type{};
  std::string picture_sha256{};
};

/// PREVIEWER: one per node, on a thread of its own, because it parses pages.
using previewer_actor = caf::typed_actor<
  // From a connection. errc::rate_limited: the user is beyond a limit.
  caf::result<fetched_link>(fetch_link),
  // INTERNAL: from the sender's thread: the answer of a web server.
  caf::result<void>(push_done)>;

} // namespace caucus
