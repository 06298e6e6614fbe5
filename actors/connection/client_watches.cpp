// Starts and ends a connection's presence subscriptions.
#include "actors/connection/client_watches.hpp"

#include "actors/services/messaging.hpp"
#include "net/protocol/frame_codec.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace caucus {

void client_watches::watch(command_ref ref, const acting_user& by,
                           frame::presence_watch request) {
  if (!request.replaces.value().empty())
    drop_group(std::exchange(request.replaces, {}));
  if (!request.conv.value().empty())
    return watch_group(ref, by, std::move(request));
  request.users = sorted_unique(std::move(request.users));
  auto users = request.users;
  if (watched_)
    users.insert(users.end(), watched_->begin(), watched_->end());
  users = sorted_unique(std::move(users));
  if (users.size() > limits::watches_max)
    return commands_.fail(
      ref, {errc::too_large, "too many watched users for one connection"});
  // Subscribe first and read the current presence afterwards, so that no change
  // is missed in between.
  client_.self
    ->request(client_.services->relay, caf::infinite,
              set_watched(std::move(users)), connection_actor{client_.self})
    .then(
      [this, ref, request] { calls_.call_user(ref, client_.user, request); },
      [this, ref](const caf::error& why) { commands_.pass_error(ref, why); });
}

void client_watches::unwatch(command_ref ref,
                             const frame::presence_unwatch& request) {
  if (request.users.empty())
    drop_group(request.conv);
  if (request.conv.value().empty()) {
    std::vector<user_id> rest;
    if (watched_ && !request.users.empty())
      std::ranges::set_difference(*watched_, sorted_unique(request.users),
                                  std::back_inserter(rest));
    client_.self->send(client_.services->relay, set_watched(std::move(rest)),
                       connection_actor{client_.self});
  }
  commands_.respond(ref, frame::done{});
}

/// Replaces the users whose presence this client watches. Returns the message
/// that passes the new list to the relay actor.
watch_list client_watches::set_watched(std::vector<user_id> users) {
  watched_ = users.empty()
               ? nullptr
               : std::make_shared<const std::vector<user_id>>(std::move(users));
  return {watched_};
}

/// Registers the presence subscription with the relay actor before checking
/// membership. If the user is removed from the group during the check, the
/// relay can then cancel the subscription.
void client_watches::watch_group(command_ref ref, const acting_user& by,
                                 frame::presence_watch request) {
  has_watched_as_admin_ |= by.role == user_role::admin;
  auto then = [this, ref, conv = request.conv](const frame::reply* reply,
                                               const caf::error& why) {
    if (reply != nullptr)
      return grant_group(ref, conv);
    drop_group(conv);
    commands_.pass_error(ref, why);
  };
  client_.self
    ->request(client_.services->relay, caf::infinite,
              caucus::watch_group{request.conv}, connection_actor{client_.self})
    .then(
      [this, ref, by, request, then] {
        calls_.call_conversation(ref, by, request.conv, request, then);
      },
      [this, ref](const caf::error& why) {
        commands_.fail(
          ref, {to_errc(why), "too many watched groups for one connection"});
      });
}

void client_watches::grant_group(command_ref ref, const conv_id& conv) {
  client_.self
    ->request(client_.services->relay, caf::infinite, caf::ok_atom_v,
              caucus::watch_group{conv}, connection_actor{client_.self})
    .then(
      [this, ref](std::uint32_t unchanged_ms) {
        if (unchanged_ms == 0)
          return commands_.respond(ref, frame::done{});
        commands_.respond(ref, frame::presence_list{{}, unchanged_ms});
      },
      [this, ref](const caf::error& why) { commands_.pass_error(ref, why); });
}

/// Cancels a subscription to a chat group's presence events. An empty `conv`
/// means all groups.
void client_watches::drop_group(const conv_id& conv) {
  client_.self->send(client_.services->relay,
                     caucus::watch_group{conv, caucus::watch_group::step::drop},
                     connection_actor{client_.self});
}

void client_watches::enforce_permissions() {
  // After `resync`, a client watches those groups again that it still may.
  if (client_.role != user_role::admin
      && std::exchange(has_watched_as_admin_, false)) {
    drop_group({});
    client_.push(net::encode_event(frame::resync_event{0}));
  }
  if (watched_ && !own_rights(client_.rights).has(right::find))
    client_.self->send(client_.services->relay, set_watched({}),
                       connection_actor{client_.self});
}

} // namespace caucus
