// Deletes the backups that the retention policy no longer keeps.
#pragma once

#include "storage/backup/policy.hpp"
#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::backups {

/// Call this after writing the backup `newest`. Always deletes expired
/// manifests. Every `rules.keep` backups, and once a day, it also deletes
/// unreferenced objects. If a retained backup lacks an object, it records and
/// throws that `damage`.
///
/// Safe to interrupt, and to run while other nodes write or prune.
void prune(repository& target, const manifest& newest, const policy& rules,
           const std::function<void()>& on_progress);

/// Protects a backup from pruning while it is downloaded. After a crash, the
/// pin expires after `limits::backup_pin_time`.
class backup_pin {
public:
  /// Throws if the backup destination is read-only.
  backup_pin(repository& target, const std::string& backup, unix_ms now);
  backup_pin(const backup_pin&) = delete;
  backup_pin& operator=(const backup_pin&) = delete;
  ~backup_pin();

private:
  repository& target_;
  std::string path_;
};

/// Whether a `backup_pin` protects any of the cluster's backups.
[[nodiscard]] bool is_pinned(repository& target, unix_ms now);

/// Returns the paths of all objects that these backups of one shard consist of.
/// Each of `indexes` refers to a `shard_index`. Adds the numbers of their
/// pending full backups to `pending`. Throws `damage`.
[[nodiscard]] path_set find_used(repository& target, shard_id shard,
                                 const object_list& indexes,
                                 std::set<std::uint64_t>* pending = nullptr);

/// Throws `damage` if an object of this shard's backup is missing. `index`
/// refers to the `shard_index` that lists the objects.
void check_objects(repository& target, shard_id shard, const object_ref& index);

/// Verifies a bounded sample of the objects in one shard's backup (`index`),
/// using `turn` as the sampling seed. Throws `damage` if one is missing or
/// corrupt.
void read_back(repository& target, shard_id shard, const object_ref& index,
               std::uint64_t turn);

} // namespace caucus::backups
