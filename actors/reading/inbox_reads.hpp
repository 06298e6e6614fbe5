// Loads a user's `inbox`, and brings it up to date.
#pragma once

#include "actors/reading/inbox.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"

#include <functional>
#include <memory>

namespace caucus {

/// The context of a request: the user whose conversation list is read, and the
/// shard actor `self` on which the coroutine runs.
struct list_owner {
  caf::scheduled_actor* self;
  services_ptr services;
  user_id user;
  cancel_token by;
};

using inbox_ptr = std::shared_ptr<inbox>;

task<memberships> read_own_list(const list_owner& owner,
                                read_memberships query);

/// Returns the rows of the user's list that have changed after `position`, or
/// nothing if the node no longer knows them.
task<std::optional<memberships>> read_list_changes(list_owner owner,
                                                   log_index position);

struct cached_inbox {
  inbox_ptr list{}; // null if it is too short or too long for the cache
  reading work{};
};

/// Returns the user's cached inbox, with a current list of conversations.
task<cached_inbox> open_inbox(list_owner owner);

/// The outcome of `scan_keys`.
struct key_reads {
  /// The keys reflect a shard at least up to the lowest of its positions here.
  std::vector<log_position> applied{};
  shard_set missing{}; // shards that did not respond
  reading work{};
};

/// The pointers are valid only during the call.
using key_sink = std::function<void(std::vector<inbox::keyed_row>)>;

/// Passes the current keys of the user's conversations to `sink`: all at once
/// from `cached`, or else in parts.
task<key_reads> scan_keys(list_owner owner, cached_inbox cached,
                          inbox_order order, key_sink sink);

} // namespace caucus
