// Asks a group's shard whether the users of its watchers' updates are members.
#include "actors/delivery/fanout/member_updates.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/requests.hpp"

#include <algorithm>

namespace caucus {

void member_updates::send_due_batches(mono_ms now) {
  for (auto& check : watches_.due(now))
    send_batch(std::move(check)).detach();
}

task<> member_updates::send_batch(group_watches::member_check check) {
  const auto query = make_query(check.conv, check.users);
  const auto found = AWAIT_RESULT(ask(self_, services_.actors.router, query));
  if (found) {
    const auto members = found->members
                         | std::views::transform(&member_row::user)
                         | std::ranges::to<std::vector>();
    if (const auto batch = watches_.take(check, members, mono_now(self_)))
      to_.batch(*batch);
  } else { // the changes stay queued until the shard has a leader
    watches_.retry(check, mono_now(self_));
  }
  to_.rescheduled();
}

void member_updates::send_profile(const fan_out& change, watcher_set told) {
  const auto& user = change.about.row.user;
  // An earlier change must not follow this one, even through another group.
  if (!change.about.partial)
    for (auto i = profiles_.lower_bound({user, {}});
         i != profiles_.end() && i->first.first == user;)
      i = profiles_.erase(i);
  const auto profile
    = std::make_shared<pending_profile>(change, std::move(told));
  // A later watcher learns of the change from `profiles_unchanged_ms`.
  for (const auto& conv : change.about.groups)
    if (watches_.is_watched(conv))
      send_profile_in(conv, profile).detach();
}

task<>
member_updates::send_profile_in(conv_id conv,
                                std::shared_ptr<pending_profile> profile) {
  const std::pair key{profile->change.about.row.user, conv};
  const auto query = make_query(conv, {key.first});
  profiles_[key] = profile;
  for (;;) {
    const auto found = AWAIT_RESULT(ask(self_, services_.actors.router, query));
    if (!found) // the shard has no leader
      AWAIT(delay(self_, limits::presence_batch_time));
    const auto latest = profiles_.find(key);
    if (latest == profiles_.end() || latest->second != profile)
      co_return;
    if (!found && watches_.is_watched(conv))
      continue;
    profiles_.erase(latest);
    if (found
        && std::ranges::contains(found->members, key.first, &member_row::user))
      for (const auto watcher : watches_.watchers_of(conv))
        if (profile->told.insert(watcher).second)
          to_.profile(watcher, profile->change);
    co_return;
  }
}

read_conversation member_updates::make_query(conv_id conv,
                                             std::vector<user_id> users) const {
  return {.conv = std::move(conv),
          .users = std::move(users),
          .only_users = services_.settings.cluster_version() >= version_1_3};
}

} // namespace caucus
