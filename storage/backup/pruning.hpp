// Deletes the backups that the retention policy no longer keeps.
#pragma once

#include "storage/backup/policy.hpp"
#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::backups {

/// Call this after writing `newest`. Always deletes expired manifests. Every
/// `rules.keep` backups, and once a day, it also deletes unreferenced objects,
/// and throws `damage` if a retained backup lacks an object.
///
/// Safe to interrupt, and to run while other nodes write or prune.
void prune(repository& target, const manifest& newest, const policy& rules,
           const std::function<void()>& on_progress);

/// Throws `damage` if an object that `index` references is missing.
void check_objects(repository& target, shard_id shard, const object_ref& index);

/// Verifies a bounded sample of the objects that `index` references, using
/// `turn` as the seed. Throws `damage` if one is missing or corrupt.
void read_back(repository& target, shard_id shard, const object_ref& index,
               std::uint64_t turn);

} // namespace caucus::backups
