// Deletes the old versions of deleted uploads from a versioned bucket.
#pragma once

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

} // namespace caucus
