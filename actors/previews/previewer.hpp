// Starts the actor that fetches link previews.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Users supply the URLs, so `sender` must block private addresses (SSRF).
previewer_actor spawn_previewer(caf::actor_system& system,
                                std::shared_ptr<outbound::sender> sender);

} // namespace caucus
