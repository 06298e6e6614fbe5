// The checker actor, which calls moderation webhooks before messages are
// stored.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

checker_actor spawn_checker(caf::actor_system& system, services_ptr services,
                            std::shared_ptr<outbound::sender> sender);

} // namespace caucus
