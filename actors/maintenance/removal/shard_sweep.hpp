// Computes the commands that remove deleted accounts' data from one shard.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "storage/rocks/state_store.hpp"

#include <map>

namespace caucus {

/// One batch of account cleanup commands. They are idempotent, and may run in
/// any order.
struct sweep_work {
  std::vector<conv_call> calls{}; // commands for this shard's conversations
  std::vector<std::pair<shard_id, command>> commits{};
  /// Candidates to inherit a group's ownership. The caller must read their
  /// accounts, which may be on other nodes, and call `note_candidate` for each.
  std::vector<user_id> candidates{};
  std::size_t rows = 0; // rows read during this step

  [[nodiscard]] std::size_t size() const noexcept {
    return calls.size() + commits.size() + candidates.size();
  }
};

/// The progress of `find_unmarked_erasures`.
struct erasure_scan {
  std::string after{}; // the last user that was read
  std::size_t users = 0;
  bool has_ended = false;
};

/// Returns the next commands that repeat the erasures of this shard's users
/// from before cluster version 6, so that every shard learns to hide their ids.
/// Call it only between two `shard_sweep` passes, because a pass that is in
/// progress would finish the repeated erasure without telling the other shards.
[[nodiscard]] sweep_work find_unmarked_erasures(storage::state_store& store,
                                                shard_id shard,
                                                erasure_scan& scan,
                                                unix_ms now);

/// One pass over a shard for its pending account deletions. Makes blocking
/// reads and no writes. The position is not persisted: a new leader starts
/// over, and finds less left to delete.
class shard_sweep {
public:
  /// Selects a batch of pending account deletions, starting after the user id
  /// `after` and wrapping around.
  shard_sweep(storage::state_store& store, shard_id shard,
              const user_id& after = {});

  /// Returns the next bounded batch of commands. All of them must be applied
  /// locally before the next call. If any fails, resume from an earlier copy of
  /// this object. With `is_disk_full`, group ownership is not transferred.
  [[nodiscard]] sweep_work take_step(unix_ms now, bool is_disk_full);

  void note_candidate(const user_id& user, bool is_enabled) {
    candidates_[user] = is_enabled;
  }

  [[nodiscard]] bool has_ended() const noexcept {
    return phase_ == phase::ended;
  }
  /// Pass this as `after` to the next `shard_sweep`, so that no account
  /// deletion is starved.
  [[nodiscard]] user_id last_swept_user() const { return last_swept_user_; }

private:
  enum class phase {
    accounts,
    conversations,
    members,
    messages,
    reactions,
    hooks,
    noting,
    finishing,
    ended
  };

  // One function per phase. Each does a bounded read and adds commands to
  // `work`.
  void sweep_account(sweep_work& work);
  void find_conversation();
  void sweep_members(sweep_work& work, bool is_disk_full);
  void sweep_messages(sweep_work& work);
  void sweep_reactions(sweep_work& work);
  void sweep_hook(sweep_work& work);
  void conclude(sweep_work& work);

  /// Reads the next messages or changes after `seq_`, within one block. If the
  /// block has nothing more to erase, skips the block and returns no entries.
  std::vector<conv_entry> read_entries(sweep_work& work);
  void sweep_votes(sweep_work& work) const;
  void begin_phase(phase next);
  std::optional<user_id> find_heir(const conversation_row& group,
                                   sweep_work& work) const;
  void add_call(sweep_work& work, const user_id& user, frame::op op) const;
  user_id find_author(const conv_entry& entry, sweep_work& work) const;
  [[nodiscard]] bool erases(const user_id& user) const;

  storage::state_store* store_;
  shard_id shard_;
  std::map<user_id, storage::sweep_row> users_;
  std::map<user_id, bool> candidates_; // for `conv_`; true if enabled
  user_id last_swept_user_;
  bool erases_any_ = false;
  bool has_read_entries_ = false; // a block of `conv_` was not skipped
  unix_ms now_ = 0;
  phase phase_ = phase::accounts;
  std::string position_; // the last user or webhook processed
  conv_id conv_;
  message_seq seq_; // the last entry of `conv_` that was read
  message_seq end_; // the first seq written after this phase began
};

} // namespace caucus
