// Reconciles shards restored from different points in time (decision 0109).
#pragma once

#include "model/log/removal_commands.hpp"
#include "model/time.hpp"
#include "storage/restore/offline_store.hpp"

#include <vector>

namespace caucus::storage {

/// Rebuilds the data that shards copy to each other through their outboxes. A
/// rolled-back shard would never receive delivered updates again, and its own
/// new updates would be rejected for their old version numbers. Each copy is
/// rebuilt from its source of truth:
///
/// - Users' conversation lists follow the conversations' member rows.
/// - Presence watchers, blocks, push device flags and SSO mappings follow the
///   user's shard.
/// - Storage quotas follow the file rows.
/// - An API key that is revoked in one shard is revoked in all.
///
/// Also reserves the usernames of members whose account is lost, because anyone
/// who registered one could read that user's conversations. Deletes the
/// orphaned rows of lost accounts and conversations. Reads all messages once.
void reconcile_shards(offline_store& store, unix_ms now_ms);

/// Returns commands that replay every account deletion recorded in any shard.
[[nodiscard]] std::vector<remove_user> find_removals(offline_store& store,
                                                     unix_ms now_ms);

} // namespace caucus::storage
