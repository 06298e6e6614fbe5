// Reports the old versions that a bucket refuses to delete, in `admin status`
// and in `admin purge`.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Returns null unless this cluster may delete from its current file store.
[[nodiscard]] files::object_store_ptr
find_own_store(const files::store_view& view);

/// Raises or ends the health check about old versions in the file store.
void publish_kept_uploads(node_services& services,
                          const files::kept_versions& kept);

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
