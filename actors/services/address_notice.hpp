// Notifies an account's previous email address, in case an attacker changed it.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Call this after the address of `user` was set to `address`. Sends nothing
/// unless `before` was another address that was confirmed or received digests.
/// The mailer logs its failures.
void notify_previous_address(caf::scheduled_actor* self,
                             const node_services& services, const user_id& user,
                             const account_email& before,
                             const std::string& address);

} // namespace caucus
