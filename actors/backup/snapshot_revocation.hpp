// Decides when a purge takes a snapshot away from a backup.
#pragma once

#include "model/ids.hpp"

#include <optional>
#include <utility>

namespace caucus {

/// A backup's snapshot keeps purged text on the disk, but a backup that loses
/// its snapshot must read its current shard again. If every purge revoked the
/// snapshot, a large shard could never be backed up. So a purge interrupts each
/// shard once, and later purges wait until the backup has left that shard.
class snapshot_revocation {
public:
  /// The backup has taken a new snapshot, which no purge waits for yet.
  void note_snapshot() {
    reading_.reset();
    is_purge_waiting_ = false;
  }

  /// A purge needs the snapshot released. Returns whether to do so now.
  [[nodiscard]] bool note_purge() {
    if (!reading_)
      return true;
    is_purge_waiting_ = std::exchange(interrupted_, reading_) == reading_;
    return !is_purge_waiting_;
  }

  /// The backup asks for a page. Returns whether to release the snapshot
  /// instead.
  [[nodiscard]] bool note_read(shard_id shard) {
    return std::exchange(reading_, shard) != shard
           && std::exchange(is_purge_waiting_, false);
  }

  [[nodiscard]] bool is_purge_waiting() const { return is_purge_waiting_; }

private:
  std::optional<shard_id> reading_;
  std::optional<shard_id> interrupted_;
  bool is_purge_waiting_ = false;
};

} // namespace caucus
