// Holds pushes while their users are online, and queues them if they leave.
#include "actors/delivery/push/held_pushes.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

task<std::vector<queue_push>>
held_pushes::hold_for_online(std::vector<queue_push> pushes) {
  const auto online = AWAIT(find_online(pushes));
  std::vector<queue_push> others;
  for (auto& push : pushes) {
    if (online.contains(push.user) && held_.size() < limits::held_pushes_max)
      hold(std::move(push));
    else
      others.push_back(std::move(push));
  }
  co_return others;
}

/// In doubt nobody is online: the user's shard checks again before it pushes.
task<std::set<user_id>>
held_pushes::find_online(std::vector<queue_push> pushes) {
  std::set<user_id> online;
  if (pushes.empty())
    co_return online;
  presence_query query;
  for (const auto& push : pushes)
    query.users.push_back(push.user);
  const auto rows = AWAIT_RESULT(ask(self_, actors_.router, std::move(query)));
  if (rows)
    for (const auto& row : *rows)
      if (row.status != presence_status::offline)
        online.insert(row.user);
  co_return online;
}

void held_pushes::hold(queue_push push) {
  auto& held = held_[key{push.conv, push.user}];
  // A blocked person's message must not hide an earlier one of a friend.
  for (auto& author : held.push.authors)
    if (push.authors.size() < limits::listed_authors_max
        && std::ranges::count(push.authors, author) == 0)
      push.authors.push_back(std::move(author));
  held = {std::move(push), mono_now(self_) + in_ms(limits::push_patience)};
  if (!std::exchange(is_rechecking_, true))
    recheck_until_empty().detach();
}

task<> held_pushes::recheck_until_empty() {
  while (!held_.empty()) {
    AWAIT(delay(self_, limits::held_push_recheck));
    for (key after; held_.upper_bound(after) != held_.end();) {
      std::vector<queue_push> page;
      for (auto i = held_.upper_bound(after);
           i != held_.end() && page.size() < limits::push_page; ++i) {
        page.push_back(i->second.push);
        after = i->first;
      }
      AWAIT(recheck(std::move(page)));
    }
  }
  is_rechecking_ = false;
}

task<> held_pushes::recheck(std::vector<queue_push> pushes) {
  const auto online = AWAIT(find_online(pushes));
  std::vector<task<>> steps;
  for (const auto& push : pushes)
    steps.push_back(settle(push, online.contains(push.user)));
  AWAIT(when_all_ended(std::move(steps)));
}

/// Queues the push, drops it, or leaves it for the next check.
task<> held_pushes::settle(queue_push push, bool is_online) {
  const key id{push.conv, push.user};
  const auto member = state_.member(push.conv, push.user);
  const bool has_read = member && member->delivered >= push.seq;
  if (!has_read && is_online && mono_now(self_) < held_.at(id).until)
    co_return;
  if (!has_read && !is_online) {
    const auto queued = AWAIT_RESULT(
      commit_command(self_, actors_.router, shard_of(push.user), push));
    if (retryable(code_of(queued)))
      co_return;
  }
  if (held_.at(id).push.seq == push.seq) // else a newer message has come
    held_.erase(id);
}

} // namespace caucus
