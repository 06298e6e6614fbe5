// Prevents tokens of accounts that were lost in a restore from becoming valid
// again.
#pragma once

#include <string_view>

namespace caucus::storage {

/// Names a per-shard setting that a restore writes: the minimum token epoch, in
/// decimal. A token is valid only if it carries its account's epoch counter.
/// Without a new minimum, the token of an account that is missing from the
/// backup would be valid for a new account with the same name.
inline constexpr std::string_view setting_first_epoch = "first_epoch";

} // namespace caucus::storage
