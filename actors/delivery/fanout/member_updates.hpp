// Keeps a former member's presence and profile from a group's watchers.
#pragma once

#include "actors/delivery/fanout/group_watches.hpp"
#include "actors/runtime/actor_scoped.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"

#include <functional>
#include <map>
#include <memory>
#include <unordered_set>

namespace caucus {

/// An update names the groups in its user's conversation list, which lags
/// behind a removal. So the group's own shard confirms each membership, after
/// the update has arrived.
class member_updates : actor_scoped {
public:
  using watcher_set = std::unordered_set<group_watches::watcher>;

  struct outputs {
    std::function<void(const group_watches::batch&)> batch;
    std::function<void(group_watches::watcher, const fan_out&)> profile;
    std::function<void()> rescheduled; // `group_watches::next` may have changed
  };

  member_updates(caf::scheduled_actor* self, const node_services& services,
                 group_watches& watches, outputs to)
    : self_(self), services_(services), watches_(watches), to_(std::move(to)) {}

  void send_due_batches(mono_ms now);
  /// Passes a profile change once to each watcher of the user's groups, except
  /// to those who were `told` already.
  void send_profile(const fan_out& change, watcher_set told);

private:
  struct pending_profile {
    fan_out change;
    watcher_set told;
  };

  task<> send_batch(group_watches::member_check check);
  task<> send_profile_in(conv_id conv,
                         std::shared_ptr<pending_profile> profile);
  [[nodiscard]] read_conversation make_query(conv_id conv,
                                             std::vector<user_id> users) const;

  caf::scheduled_actor* self_;
  const node_services& services_;
  group_watches& watches_;
  outputs to_;
  /// Each user's latest profile change that a group has yet to confirm.
  std::map<std::pair<user_id, conv_id>, std::shared_ptr<pending_profile>>
    profiles_;
};

} // namespace caucus
