// Creates and verifies the secrets of incoming webhooks and invite links. Like
// API keys, they are verified against a stored hash.
#pragma once

#include "auth/token.hpp"
#include "model/accounts/invite.hpp"
#include "model/integrations/hook.hpp"

namespace caucus::auth {

/// Generates a random incoming webhook token that maps to the shard of `group`.
[[nodiscard]] std::string new_hook_token(const conv_id& group);

/// Generates an unguessable invite code that maps to the group's shard, or to
/// the creator's shard if there is no group. The same creator, group and
/// idempotency key (`cid`) yield the same code, unless `cid` is empty or the
/// signing key was rotated in between.
[[nodiscard]] std::string make_invite_code(const token_authority& tokens,
                                           const invite_row& link,
                                           const std::string& cid);

[[nodiscard]] stored_secret encrypt_secret(const token_authority& tokens,
                                           std::string_view text);

/// Decrypts `stored` into `text`. Leaves `text` unchanged if `stored` is empty
/// or the cluster's signing key file, `token.key`, was lost.
void decrypt_secret(const token_authority& tokens,
                    const std::optional<stored_secret>& stored,
                    std::string& text);

/// Compares `text` with the stored secret in constant time. Rows written by
/// 1.0.0-rc.1 have only the plaintext secret, `clear`.
[[nodiscard]] bool matches_secret(std::string_view text,
                                  const std::optional<stored_secret>& stored,
                                  std::string_view clear);

} // namespace caucus::auth
