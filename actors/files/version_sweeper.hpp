// Deletes the old versions of deleted uploads from a versioned bucket, and
// reports the versions that a bucket refuses to delete.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Sweeps the file store after the node's start, and then periodically. Owned
/// by the actor `self`, which must be allowed to block.
class version_sweeper : public actor_scoped {
public:
  version_sweeper(caf::scheduled_actor* self, services_ptr services)
    : self_(self), services_(std::move(services)) {}

  /// Updates the health check, and starts a sweep if one is due.
  void tick();

private:
  task<> run(files::object_store_ptr store);
  task<> sweep(files::object_store_ptr store);
  task<bool> is_unused(std::string name);

  caf::scheduled_actor* self_;
  services_ptr services_;
  bool is_running_ = false;
  mono_ms ended_at_ = 0;
  mono_ms retry_at_ = 0;
};

/// Raises or ends the health checks about old versions in the bucket for
/// backups. Pass a default `kept` if another node makes the backups.
void publish_kept_backups(node_services& services,
                          const files::kept_versions& kept);

/// Adds the old versions that buckets keep to a node's response to a purge.
class kept_versions_reporter {
public:
  /// A new purge first repeats the sweep, because the operator may have removed
  /// the cause of an earlier refusal.
  void add_to(node_jobs& report, node_services& services, mono_ms now);

private:
  std::optional<mono_ms> polled_at_;
};

} // namespace caucus
