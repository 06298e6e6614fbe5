// A migration task that hashes and encrypts the incoming webhook tokens and
// invite codes that 1.0.0-rc.1 stored in plaintext. The state machine cannot do
// this itself, because it has no access to the signing keys in `token.key`.
#include "actors/maintenance/shard_task.hpp"
#include "auth/stored_secrets.hpp"

namespace caucus {

namespace {

class secret_hider : public shard_task {
public:
  using shard_task::shard_task;

  task<pause> step(shard_id shard) override {
    auto next = checked_[shard.value()];
    const auto hooks = read_ids(shard, storage::data_table::hook, next.hook);
    const auto invites
      = read_ids(shard, storage::data_table::invite, next.invite);
    if (hooks.empty() && invites.empty())
      co_return std::chrono::days{1}; // new rows need no migration
    std::vector<task<>> parts;
    for (const auto& id : hooks)
      if (const auto hook = store_.hook(id); hook && !hook->secret)
        parts.push_back(commit(shard, hide_hook_token{id, hide(hook->token)}));
    for (const auto& id : invites)
      if (const auto invite = store_.invite(id); invite && !invite->secret)
        parts.push_back(
          commit(shard, hide_invite_code{id, hide(invite->code)}));
    charge({hooks.size() + invites.size(), parts.size()});
    AWAIT(when_all_ended(std::move(parts)));
    checked_[shard.value()] = next;
    co_return limits::job_step_pause;
  }

private:
  struct last_ids {
    std::string hook;
    std::string invite;
  };

  /// Reads the next batch of ids, and advances `after` past them.
  std::vector<std::string> read_ids(shard_id shard, storage::data_table table,
                                    std::string& after) {
    auto ids
      = store_.positions(shard, {table}, after, limits::secret_step_rows);
    if (!ids.empty())
      after = ids.back();
    return ids;
  }

  [[nodiscard]] stored_secret hide(const std::string& text) const {
    return auth::encrypt_secret(*context_.tokens, text);
  }

  task<> commit(shard_id shard, command change) {
    AWAIT(commit_here(shard, change));
  }

  std::array<last_ids, limits::shard_count> checked_{};
};

} // namespace

std::unique_ptr<shard_task> make_secret_hider(task_context& context) {
  return std::make_unique<secret_hider>(context);
}

} // namespace caucus
