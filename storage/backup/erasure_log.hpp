// Adds account deletions to one destination's list, between backups.
#pragma once

#include "storage/backup/lineage.hpp"

namespace caucus::backups {

/// Collects deletions, and keeps them until a write has succeeded.
class erasure_log {
public:
  /// Called before writing to a destination that has no backup yet. May throw.
  using preparation = std::function<void(repository&)>;

  /// Without `prepare`, `store` is a former destination. It gets no list unless
  /// it has backups, and those may be unencrypted in spite of `key`.
  erasure_log(files::object_store_ptr store, cluster_id cluster, cipher key,
              preparation prepare = {});

  void add(const remove_user& erasure);

  /// Writes the collected deletions, unless the last failure is too recent.
  /// Blocks, but does not throw.
  void flush(mono_ms now);
  void end_backoff() { retry_at_ = 0; }

  [[nodiscard]] bool has_unwritten() const { return !unwritten_.empty(); }

  /// Why deletions are missing from the list. Empty if none are known to be.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  [[nodiscard]] const std::string& url() const { return store_->url(); }

private:
  void write() const;

  files::object_store_ptr store_;
  cluster_id cluster_;
  cipher key_;
  preparation prepare_;
  std::map<user_id, remove_user> unwritten_; // at most one for each account
  std::string problem_;
  mono_ms retry_at_ = 0;
};

} // namespace caucus::backups
