// Creates the codes of invite links.
#pragma once

#include "auth/token.hpp"
#include "model/invite.hpp"

namespace caucus::auth {

/// A code that nobody can guess, in the shard of the link's group or else of
/// its creator. The same creator, group and `cid` give the same code, unless
/// the `cid` is empty.
[[nodiscard]] std::string make_invite_code(const token_authority& tokens,
                                           const invite_row& link,
                                           const std::string& cid);

} // namespace caucus::auth
