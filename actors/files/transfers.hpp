// Starts the transfers actor, which handles file uploads and downloads.
#pragma once

#include "actors/services/services.hpp"
#include "auth/token.hpp"

#include <filesystem>

namespace caucus {

/// `parts` is the directory for partial uploads. Its contents are deleted
/// first.
transfers_actor spawn_transfers(caf::actor_system& system,
                                services_ptr services,
                                std::filesystem::path parts);

/// Passes the requests of HTTP connections to `services->actors.transfers`.
[[nodiscard]] std::shared_ptr<net::file_service>
make_file_service(services_ptr services,
                  std::shared_ptr<const auth::token_authority> tokens);

} // namespace caucus
