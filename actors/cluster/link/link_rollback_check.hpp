// Connects one link to the node's rollback detector.
#pragma once

#include "actors/services/services.hpp"

#include <optional>
#include <string>
#include <utility>

namespace caucus {

/// Fills and checks the disk histories in a link's handshakes and batches. The
/// node's status shows a refusal until the peer is accepted or leaves the map.
class link_rollback_check {
public:
  link_rollback_check(node_services& services, node_id peer)
    : services_(services), detector_(services.status.rollback), peer_(peer) {}
  ~link_rollback_check() { services_.status.problems.clear(subject()); }
  link_rollback_check(const link_rollback_check&) = delete;
  link_rollback_check& operator=(const link_rollback_check&) = delete;

  /// For a handshake. A peer of 1.0.0 ignores it, and sends none.
  [[nodiscard]] std::optional<cluster::disk_report> make_report() const {
    if (!detector_.has_started())
      return std::nullopt;
    return detector_.report();
  }

  /// Takes the peer's handshake. Returns why there must be no link, or "".
  [[nodiscard]] std::string
  find_refusal(const std::optional<cluster::disk_report>& peer) {
    const auto problem = peer ? detector_.check_peer(*peer) : std::nullopt;
    if (detector_.is_quarantined())
      return quarantined;
    if (!problem) {
      services_.status.problems.clear(subject());
      return {};
    }
    if (services_.status.problems.set(subject(), *problem))
      services_.events.add(log_level::error,
                           "link_refused peer=" + std::to_string(peer_.value()),
                           {}, problem->text + "; " + problem->advice);
    return problem->text;
  }

  void begin_epoch() {
    sent_ = 0;
    peer_disk_.reset();
  }

  /// Call it after the batch has all its items.
  void stamp(link_batch& batch) {
    const auto synced = detector_.synced();
    if (synced == sent_)
      return;
    batch.synced = synced;
    if (std::exchange(sent_, synced) == 0)
      batch.disk = detector_.report().own;
  }

  /// False: deliver none of the items, and close the link.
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
