// Removes the backups that are no longer kept.
#pragma once

#include "storage/backup/policy.hpp"
#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::backups {

/// Call it after `newest` was written. Removes manifests each time. Looks for
/// unused objects after every `rules.keep` backups, and when a day begins. Then
/// it also throws `damage` if a kept backup lacks an object.
///
/// Other nodes may write and prune meanwhile, and it may end at any step.
void prune(repository& target, const manifest& newest, const policy& rules,
           const std::function<void()>& on_progress);

/// Throws `damage` if an object that `index` needs is not there.
void check_objects(repository& target, shard_id shard, const object_ref& index);

/// Reads a bounded part of them, which `turn` chooses. Throws `damage`.
void read_back(repository& target, shard_id shard, const object_ref& index,
               std::uint64_t turn);

} // namespace caucus::backups
