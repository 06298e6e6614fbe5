// Generates unguessable group ids.
#pragma once

#include "model/ids.hpp"

namespace caucus::auth {

/// Returns `g:` followed by 22 random letters (103 bits). The id must be
/// unguessable, because any user who knows it can join a public group.
[[nodiscard]] conv_id new_group_id();

/// Derives a group id from the creator and the idempotency key (`cid`), so that
/// a retry yields the same id. The id has the usual format, and cannot be
/// computed without the 32-byte `secret`.
[[nodiscard]] conv_id group_id_for(std::string_view secret, const user_id& user,
                                   std::string_view cid);

} // namespace caucus::auth
