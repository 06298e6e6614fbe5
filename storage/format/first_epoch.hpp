// Keeps the tokens that a restore has forgotten from ever being valid again.
#pragma once

#include <string_view>

namespace caucus::storage {

/// A setting in each shard of a restored cluster, in decimal: the lowest
/// `token_rule::epoch` that it gives out. Otherwise the token of a lost account
/// would fit a new one with the same name. No cluster of version 2 has it.
inline constexpr std::string_view setting_first_epoch = "first_epoch";

} // namespace caucus::storage
