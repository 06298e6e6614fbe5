// Runs the state machine on one shard's tables, one command at a time.
#pragma once

#include "model/log/command.hpp"
#include "storage/apply/apply_view.hpp"

namespace caucus::storage {

struct rocks_handles;

/// Where a command is in the Raft log.
struct command_position {
  log_index index{};
  std::uint64_t number = 0; // within the log entry
  version_number version = 0;
};

/// Unlike `state_writer`, lets the caller inspect and change rows between
/// commands. Throws std::runtime_error on disk errors.
class replay_tables {
public:
  /// `handles` must outlive this object.
  replay_tables(const rocks_handles& handles, shard_id shard);

  apply_result run(const command& change, const command_position& at);
  /// Runs a command that changes a message, and stores its entry in place of
  /// the placeholder at `seq`. The conversation must exist.
  apply_result run_in_place(const command& change, const command_position& at,
                            const conv_id& conv, message_seq seq);
  /// Appends a no-op edit to a conversation, which must exist.
  void add_placeholder(const conv_id& conv, message_id id,
                       const command_position& at);
  /// Writes the changes so far. Invalidates pointers to the rows of `view`.
  void write();

  [[nodiscard]] conversation_row* find_conversation(const conv_id& conv);
  /// Like `find_conversation`, for a row that exists and is about to change.
  [[nodiscard]] conversation_row& change_conversation(const conv_id& conv);

  const data_keys keys;
  apply_view view;

private:
  const rocks_handles& handles_;
  shard_id shard_;
  data_generation generation_;
};

} // namespace caucus::storage
