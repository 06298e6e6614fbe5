// Creates and checks the secrets of hooks and invite links. As with service
// keys, the store recognises them by their hashes.
#pragma once

#include "auth/token.hpp"
#include "model/accounts/invite.hpp"
#include "model/integrations/hook.hpp"

namespace caucus::auth {

/// A random token whose id leads to the shard of `group`.
[[nodiscard]] std::string new_hook_token(const conv_id& group);

/// A code that nobody can guess, in the shard of the link's group or else of
/// its creator. The same creator, group and `cid` give the same code, unless
/// the `cid` is empty or the key of tokens was rotated in between.
[[nodiscard]] std::string make_invite_code(const token_authority& tokens,
                                           const invite_row& link,
                                           const std::string& cid);

[[nodiscard]] stored_secret hide_secret(const token_authority& tokens,
                                        std::string_view text);

/// Puts the secret into `text`. Does nothing if there is none, or if the
/// cluster's `token.key` was lost.
void reveal_secret(const token_authority& tokens,
                   const std::optional<stored_secret>& stored,
                   std::string& text);

/// Whether `text` is the secret. A row of 1.0.0-rc.1 has only `clear`. The time
/// that this takes does not tell how much of `text` is right.
[[nodiscard]] bool matches_secret(std::string_view text,
                                  const std::optional<stored_secret>& stored,
                                  std::string_view clear);

} // namespace caucus::auth
