// Makes shards of different ages agree (decision 0108).
#pragma once

#include "model/log/removal_commands.hpp"
#include "model/time.hpp"
#include "storage/restore/offline_store.hpp"

#include <vector>

namespace caucus::storage {

/// An outbox forgets the work that it has done. So a shard that goes back in
/// time would never hear of it again, and its own new versions would lose
/// against those that it has forgotten. Here each copy follows its original:
///
/// - people's lists follow the members of conversations,
/// - watchers, blocks, push reach and sign-on links follow the person's shard,
/// - a key that one shard knows as revoked is revoked in all.
///
/// Also reserves the names of members without an account, because a stranger
/// who registered one could read their conversations. Deletes what is left of
/// an account or a conversation whose own row is lost. Reads all messages once.
void reconcile_shards(offline_store& store, unix_ms now_ms);

/// Returns the commands that repeat every removal that any shard knows of.
[[nodiscard]] std::vector<remove_user> find_removals(offline_store& store,
                                                     unix_ms now_ms);

} // namespace caucus::storage
