// Checks on each cluster link whether either node's data directory was rolled
// back to an older copy.
#pragma once

#include "actors/services/services.hpp"
#include "support/expected.hpp"

#include <optional>
#include <string>
#include <utility>

namespace caucus {

/// Exchanges and verifies records of each node's synced writes (disk histories)
/// in a cluster link's handshakes and batches, to detect a rolled-back data
/// directory. If a peer fails the check, the node's status shows a problem
/// until that peer passes or leaves the cluster map.
class link_rollback_check {
public:
  link_rollback_check(node_services& services, node_id peer)
    : services_(services), detector_(services.status.rollback), peer_(peer) {}
  ~link_rollback_check() { services_.status.problems.clear(subject()); }
  link_rollback_check(const link_rollback_check&) = delete;
  link_rollback_check& operator=(const link_rollback_check&) = delete;

  /// Returns the record of synced disk writes that the handshake carries for
  /// rollback detection.
  [[nodiscard]] std::optional<cluster::disk_report> make_report() const {
    if (!detector_.has_started())
      return std::nullopt;
    return detector_.report();
  }

  /// Checks the peer's handshake for evidence of a rolled-back data directory.
  /// The error is the reason to reject the link.
  expected<void> check_peer(const std::optional<cluster::disk_report>& peer) {
    const auto problem = peer ? detector_.check_peer(*peer) : std::nullopt;
    if (detector_.is_quarantined())
      return unexpected{quarantined};
    if (!problem) {
      services_.status.problems.clear(subject());
      return {};
    }
    if (services_.status.problems.set(subject(), *problem))
      services_.events.add(log_level::error,
                           "link_refused peer=" + std::to_string(peer_.value()),
                           {}, problem->text + "; " + problem->advice);
    return unexpected{problem->text};
  }

  void begin_epoch() {
    sent_ = 0;
    peer_disk_.reset();
  }

  /// Adds the sequence number of this node's last synced disk write to `batch`.
  /// Call after the batch is complete.
  void stamp(link_batch& batch) {
    const auto synced = detector_.synced();
    if (synced == sent_)
      return;
    batch.synced = synced;
    if (std::exchange(sent_, synced) == 0)
      batch.disk = detector_.report().own;
  }

  /// Checks a received batch for evidence of a rolled-back data directory. If
  /// this returns false, discard the batch and close the link.
  [[nodiscard]] bool accept(const link_batch& batch) {
    if (detector_.is_quarantined())
      return false;
    if (batch.disk)
      peer_disk_ = batch.disk;
    if (batch.synced == 0 || !peer_disk_)
      return true;
    peer_disk_->synced = batch.synced;
    return detector_.record(*peer_disk_);
  }

  static constexpr const char* quarantined = "this node is quarantined";

private:
  [[nodiscard]] std::string subject() const {
    return "link " + std::to_string(peer_.value());
  }

  node_services& services_;
  cluster::rollback_detector& detector_;
  node_id peer_;
  std::uint64_t sent_ = 0;
  std::optional<cluster::disk_history> peer_disk_;
};

} // namespace caucus
