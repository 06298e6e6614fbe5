// Decides which commands take removed people out of one shard.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "storage/rocks/state_store.hpp"

#include <map>

namespace caucus {

/// Commands that may run in any order, and more than once.
struct sweep_work {
  std::vector<conv_call> calls{}; // for conversations of the swept shard
  std::vector<std::pair<shard_id, command>> commits{};
  /// Possible heirs of a group. Read their accounts, which may be on other
  /// nodes, and call `note_candidate` for each.
  std::vector<user_id> candidates{};
  std::size_t rows = 0; // that were read to find them

  [[nodiscard]] std::size_t size() const noexcept {
    return calls.size() + commits.size() + candidates.size();
  }
};

/// One pass over a shard, for all people who wait for it. It only reads, and
/// blocks while it does. Its position is not stored: a new leader begins again,
/// and finds less to do.
class shard_sweep {
public:
  /// Takes the waiting people whose ids follow `after`, and then the first
  /// ones.
  shard_sweep(storage::state_store& store, shard_id shard,
              const user_id& after = {});

  /// Returns the next bounded step. The store must show the result of all its
  /// commands before the next call. If one fails, go on with an earlier copy of
  /// this object. With `is_disk_full`, groups get no new owner.
  [[nodiscard]] sweep_work take_step(unix_ms now, bool is_disk_full);

  void note_candidate(const user_id& user, bool is_enabled) {
    candidates_[user] = is_enabled;
  }

  [[nodiscard]] bool has_ended() const noexcept {
    return phase_ == phase::ended;
  }
  /// The `after` of the next sweep, so that nobody waits for ever.
  [[nodiscard]] user_id last_person() const { return last_person_; }

private:
  enum class phase {
    accounts,
    conversations,
    members,
    messages,
    reactions,
    reports,
    hooks,
    noting,
    finishing,
    ended
  };

  // One function for each phase. Each reads a little, and adds to `work`.
  void sweep_account(sweep_work& work);
  void find_conversation();
  void sweep_members(sweep_work& work, bool is_disk_full);
  void sweep_messages(sweep_work& work);
  void sweep_reactions(sweep_work& work);
  void sweep_report(sweep_work& work);
  void sweep_hook(sweep_work& work);
  void conclude(sweep_work& work);

  void sweep_votes(sweep_work& work) const;
  void begin_phase(phase next);
  std::optional<user_id> find_heir(const conversation_row& group,
                                   sweep_work& work) const;
  void add_call(sweep_work& work, const user_id& user, frame::op op) const;
  user_id find_author(const conv_entry& entry, sweep_work& work) const;
  [[nodiscard]] bool erases(const user_id& user) const;

  storage::state_store* store_;
  shard_id shard_;
  std::map<user_id, storage::sweep_row> people_;
  std::map<user_id, bool> candidates_; // of `conv_`; true: enabled
  user_id last_person_;
  bool erases_any_ = false;
  unix_ms now_ = 0;
  phase phase_ = phase::accounts;
  std::string position_; // the last person, report or hook that is done
  conv_id conv_;
  message_seq seq_; // the last entry of `conv_` that was read
  message_seq end_; // entries from here on are newer than the phase
};

} // namespace caucus
