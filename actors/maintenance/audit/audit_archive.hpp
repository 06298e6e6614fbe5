// The actor that keeps a copy of every node's audit records, so that they
// outlive the node that wrote them.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

namespace storage {
class audit_store;
}

/// Starts copying with its first tick.
[[nodiscard]] audit_archive_actor
spawn_audit_archive(caf::actor_system& system, services_ptr services,
                    std::shared_ptr<storage::audit_store> store);

} // namespace caucus
