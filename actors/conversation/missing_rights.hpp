// Checks a command's required permissions within its conversation.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "model/rights/needed_rights.hpp"
#include "support/encoding/json_reader.hpp"

namespace caucus {

/// Whether `body`, a valid JSON object, contains more than a `text` string.
[[nodiscard]] inline bool is_custom_body(std::string_view body) {
  std::size_t fields = 0;
  for (json_walk walk{json_root(body)}; walk.next();)
    if (++fields > 1 || !json_key_is(walk.key(), "text")
        || walk.value().kind != json_kind::string)
      return true;
  return false;
}

/// Returns the permissions that the request needs but `held` lacks. The
/// caller's member role is checked separately.
[[nodiscard]] inline right_set find_missing_rights(right_set held,
                                                   const conv_call& call) {
  if (held == all_rights)
    return {};
  const auto needed = rights_needed_by(call.op, call.user);
  const bool lacks_custom = !held.has(right::custom) && !needed.body.empty()
                            && is_custom_body(needed.body);
  return (needed.in_conversation - held)
         | (lacks_custom ? right::custom : no_rights);
}

} // namespace caucus
