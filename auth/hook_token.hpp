// Creates and compares the tokens of incoming hooks.
#pragma once

#include "model/hooks/hook.hpp"

namespace caucus::auth {

/// A random token whose id leads to the shard of `group`.
[[nodiscard]] std::string new_hook_token(const conv_id& group);

/// The time that this takes does not tell how much of `token` is right.
[[nodiscard]] bool is_token_of(const hook_row& hook, std::string_view token);

} // namespace caucus::auth
