// Asks a group's shard whether the users of its watchers' updates are members.
#include "actors/delivery/fanout/member_updates.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/retries.hpp"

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

void member_updates::admit_profile(const fan_out& change) {
  send_profile(change).detach();
}

task<> member_updates::send_profile(fan_out change) {
  const auto user = change.about.row.user;
  const auto number = latest_profiles_[user] = ++last_number_;
  auto groups = std::exchange(change.about.groups, {});
  // A later watcher learns of the change from `profiles_unchanged_ms`.
  std::erase_if(groups,
                [&](const auto& conv) { return !watches_.is_watched(conv); });
  for (const auto& conv : groups) {
    const auto query = make_query(conv, {user});
    const retry_policy policy{mono_now(self_)};
    const auto found = AWAIT_RESULT(
      ask_with_retries(self_, services_.actors.router, query, policy));
    if (const auto latest = latest_profiles_.find(user);
        latest == latest_profiles_.end() || latest->second != number)
      co_return;
    if (!found) {
      to_.resync();
      break;
    }
    if (std::ranges::contains(found->members, user, &member_row::user))
      change.about.groups.push_back(conv);
  }
  latest_profiles_.erase(user);
  to_.profile(change);
}

read_conversation member_updates::make_query(conv_id conv,
                                             std::vector<user_id> users) const {
  return {.conv = std::move(conv),
          .users = std::move(users),
          .only_users = services_.settings.cluster_version() >= version_1_3};
}

} // namespace caucus
