// Finds an invite link by its code, as a list that has one row at most.
#pragma once

#include "actors/messages/list_messages.hpp"

namespace caucus {

/// `code` must be a `valid_invite_code` if it is to let somebody in, because
/// any prefix matches.
[[nodiscard]] inline read_list make_invite_lookup(const std::string& code,
                                                  const user_id& viewer,
                                                  unix_ms now) {
  return {.query = invites_query{.code = code, .viewer = viewer, .now_ms = now},
          .limit = 1,
          .shards = {shard_of_invite(code)}};
}

/// Null: there is no such link.
[[nodiscard]] inline const frame::invite_info*
invite_in(const frame::reply& reply) {
  const auto* page = get_if<frame::invite_page>(&reply);
  return page == nullptr || page->invites.empty() ? nullptr
                                                  : &page->invites.front();
}

} // namespace caucus
