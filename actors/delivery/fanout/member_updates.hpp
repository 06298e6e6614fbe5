// Keeps a former member's presence and profile from a group's watchers.
#pragma once

#include "actors/delivery/fanout/group_watches.hpp"
#include "actors/runtime/actor_scoped.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"

#include <functional>
#include <unordered_map>

namespace caucus {

/// An update names the groups in its user's conversation list, which lags
/// behind a removal. So the group's own shard confirms each membership, after
/// the update has arrived.
class member_updates : actor_scoped {
public:
  struct outputs {
    std::function<void(const group_watches::batch&)> batch;
    /// Gets the profile change, with only the confirmed groups.
    std::function<void(const fan_out&)> profile;
    std::function<void()> rescheduled; // `group_watches::next` may have changed
    std::function<void()> resync;      // watchers may have missed a profile
  };

  member_updates(caf::scheduled_actor* self, const node_services& services,
                 group_watches& watches, outputs to)
    : self_(self), services_(services), watches_(watches), to_(std::move(to)) {}

  void send_due_batches(mono_ms now);
  void admit_profile(const fan_out& change);

private:
  task<> send_batch(group_watches::member_check check);
  task<> send_profile(fan_out change);
  [[nodiscard]] read_conversation make_query(conv_id conv,
                                             std::vector<user_id> users) const;

  caf::scheduled_actor* self_;
  const node_services& services_;
  group_watches& watches_;
  outputs to_;
  /// Numbers each user's latest profile change while it is being checked, so
  /// that an earlier one cannot follow it.
  std::unordered_map<user_id, std::uint64_t> latest_profiles_;
  std::uint64_t last_number_ = 0;
};

} // namespace caucus
