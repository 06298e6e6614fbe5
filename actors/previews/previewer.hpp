// Starts the actor that fetches the cards of links.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Members choose the addresses, so `sender` must reach only public ones.
previewer_actor spawn_previewer(caf::actor_system& system,
                                std::shared_ptr<outbound::sender> sender);

} // namespace caucus
