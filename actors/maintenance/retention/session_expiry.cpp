// The maintenance task that erases the IP address and user agent of expired
// sessions, even if the user never logs in again.
#include "actors/maintenance/shard_task.hpp"

#include <algorithm>

namespace caucus {

namespace {

class session_pruner : public shard_task {
public:
  using shard_task::shard_task;

  task<pause> step(shard_id shard) override {
    const auto users
      = store_.positions(shard, {storage::data_table::logins},
                         checked_[shard.value()], limits::session_step_users);
    if (users.empty()) {
      checked_[shard.value()].clear();
      co_return limits::session_expiry_pause;
    }
    const auto now = context_.trusted_now();
    const auto is_due = [now](const session_state& state) {
      return state.kept_at(now) != state.session;
    };
    std::vector<task<>> parts;
    for (const auto& name : users)
      if (const user_id user{name};
          std::ranges::any_of(store_.sessions_of(user).all, is_due))
        parts.push_back(expire(shard, {user, now}));
    charge({2 * users.size(), parts.size()});
    AWAIT(when_all_ended(std::move(parts)));
    checked_[shard.value()] = users.back();
    co_return limits::job_step_pause;
  }

private:
  task<> expire(shard_id shard, expire_sessions change) {
    AWAIT(commit_here(shard, change));
  }

  std::array<std::string, limits::shard_count> checked_{}; // the last user
};

} // namespace

std::unique_ptr<shard_task> make_session_expiry(task_context& context) {
  return std::make_unique<session_pruner>(context);
}

} // namespace caucus
