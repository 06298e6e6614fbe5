// A connection's presence subscriptions.
#pragma once

#include "actors/connection/client_calls.hpp"

namespace caucus {

/// Handles `presence.watch` and `presence.unwatch`. The I/O thread's relay
/// actor delivers the events, so every change is forwarded to it.
class client_watches {
public:
  client_watches(client_context& client, client_commands& commands,
                 client_calls& calls)
    : client_(client), commands_(commands), calls_(calls) {}

  void watch(command_ref ref, const acting_user& by,
             frame::presence_watch request);
  void unwatch(command_ref ref, const frame::presence_unwatch& request);

  /// Ends all subscriptions to individual users' presence if the client has
  /// lost the `find` (user search) permission, and those to groups if it has
  /// lost the admin role.
  void enforce_permissions();

private:
  watch_list set_watched(std::vector<user_id> users);
  void watch_group(command_ref ref, const acting_user& by,
                   frame::presence_watch request);
  void grant_group(command_ref ref, const conv_id& conv);
  void drop_group(const conv_id& conv);

  client_context& client_;
  client_commands& commands_;
  client_calls& calls_;
  std::shared_ptr<const std::vector<user_id>> watched_; // sorted; null if empty
  bool has_watched_as_admin_ = false; // maybe a group that it is not in
};

} // namespace caucus
