// The actor that writes this node's audit records to disk.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

namespace storage {
class audit_store;
}

/// Also connects `services->audit` to `store`. `has_free_space` may block.
[[nodiscard]] audit_writer_actor
spawn_audit_writer(caf::actor_system& system, const services_ptr& services,
                   std::shared_ptr<storage::audit_store> store,
                   std::function<bool()> has_free_space);

} // namespace caucus
