// The node's `file_store`. It checks the marker file that names the store's
// owning cluster before and after each write, so that a node with a stale
// configuration never acknowledges a write to the wrong store.
#pragma once

#include "storage/files/damage_record.hpp"
#include "storage/files/marker.hpp"

#include <condition_variable>
#include <mutex>
#include <optional>

namespace caucus::files {

/// One of the cluster's configured file stores, and this node's handle to it.
struct found_store {
  store_row row;
  object_store_ptr objects{}; // null if this node cannot access the store
};

/// The file stores that this node can access and their state, as of the node's
/// last periodic check.
struct store_view {
  std::vector<found_store> stores{}; // oldest first; the last is current
  std::string owner{}; // this cluster's id, as written in marker files
  /// True if this is the only node, or if it has read a test file (probe) that
  /// another node wrote to the current file store, which proves that the store
  /// is shared.
  bool is_confirmed = false;
  std::string why_off{}; // why uploads are disabled; shown to clients
  store_report report{};
  /// Whether block checksums are stored. Release 1.2 would not delete them.
  bool stores_checksums = false;
};

class guarded_store final : public file_store {
public:
  /// Also stores block checksums. Returns `damaged` if `source` no longer has
  /// its hash.
  result put(const std::string& name, const local_file& source) override;
  result read(const std::string& name, std::uint64_t offset,
              std::size_t length) override;
  /// Fails during a file migration, which could resurrect the object.
  result remove(const std::string& name) override;
  [[nodiscard]] expected<void> check_uploads_enabled() const override;

  /// Stores the `file_verifier::checksums` of an existing object, unless they
  /// are stored already. After a failure, the next reader computes them again.
  void save_checksums(const std::string& name, const std::string& checksums);

  [[nodiscard]] damage_record& damage() noexcept { return damage_; }

  /// Returns the latest known state of the file stores. Never null.
  [[nodiscard]] std::shared_ptr<const store_view> view() const;
  void publish(store_view view);

  /// Returns this node's file store status, or nullopt if it is empty.
  [[nodiscard]] std::optional<store_report> report() const;

  /// Like `view`, but waits up to limits::store_check_wait for a pending check
  /// of the file stores to finish.
  [[nodiscard]] std::shared_ptr<const store_view> checked_view() const;

private:
  damage_record damage_;
  mutable std::mutex mutex_;
  mutable std::condition_variable published_;
  std::shared_ptr<const store_view> view_ = std::make_shared<store_view>();
};

} // namespace caucus::files
