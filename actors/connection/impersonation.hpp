// Lets a service account act on behalf of a user (`as` or `from`).
#pragma once

#include "actors/connection/client_calls.hpp"

namespace caucus {

/// Loads that user's role and permissions, and releases the command that waits
/// for them. The result is not cached, because this connection is not notified
/// when that user changes.
void look_up_acting_user(const client_context& client,
                         client_commands& commands, client_calls& calls,
                         std::uint64_t ticket, const queued_command& lookup);

} // namespace caucus
