// Turns an incoming webhook request into messages.
#pragma once

#include "actors/connection/connection.hpp"

namespace caucus {

/// Receives the error, or errc::none once the message is stored.
using on_posted = std::function<void(const net::account_response&)>;

/// Spawns a short-lived actor for each request. Thread safe.
using hook_poster = std::function<void(net::hook_request, on_posted)>;

/// Posts are charged to the webhook creator's quotas, which `clients` holds.
[[nodiscard]] hook_poster make_hook_poster(connection_services clients);

} // namespace caucus
