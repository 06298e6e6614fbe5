// Prevents tokens of accounts that were lost in a restore from becoming valid
// again.
#pragma once

#include <string_view>

namespace caucus::storage {

/// A per-shard setting in a restored cluster: the lowest `token_rule::epoch` to
/// assign, in decimal. Without it, a lost account's token would be valid for a
/// new account with the same name. Never set at cluster version 2.
inline constexpr std::string_view setting_first_epoch = "first_epoch";

} // namespace caucus::storage
