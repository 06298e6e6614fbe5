// Decides whether a command's original outcome depended on a lost row.
#pragma once

#include "storage/repair/command_fields.hpp"
#include "storage/repair/replay_tables.hpp"
#include "storage/repair/row_gap.hpp"

#include <set>

namespace caucus::storage {

/// What a replay does not know about one conversation.
class conversation_doubts {
public:
  /// `tables` and `gaps` must outlive this object. See `conversation_replay`
  /// for `creation`.
  conversation_doubts(replay_tables& tables, const row_gaps& gaps, conv_id conv,
                      const create_conversation* creation);

  /// Whether the outcome is unknown, apart from the state of the target.
  [[nodiscard]] bool is_doubtful(const command& change,
                                 const command_fields& fields) const;
  /// Records a command whose outcome is unknown.
  void note_doubtful(const command& change);

  /// Whether the conversation's latest seq is certain to be the stored one.
  [[nodiscard]] bool knows_head() const;
  [[nodiscard]] bool lacks_settings() const { return lacks_settings_; }
  /// Whether a repair had to guess that only admins may post.
  [[nodiscard]] bool guesses_policy() const { return guesses_policy_; }
  [[nodiscard]] bool lacks_member(const user_id& user) const;
  [[nodiscard]] bool lacks_any_member() const;
  /// Whether a message may be a retry of a lost one.
  [[nodiscard]] bool may_be_retry(const user_id& from,
                                  const std::string& cid) const;
  /// Whether the row may be missing or outdated.
  [[nodiscard]] bool is_unsure(const std::string& key) const;
  /// Whether the row is absent, but may have existed.
  [[nodiscard]] bool is_lost(const std::string& key) const;

private:
  [[nodiscard]] bool has_gap_in(const std::string& prefix) const;
  [[nodiscard]] bool has_gap_after(data_table table, message_seq seq) const;
  [[nodiscard]] bool may_be_silenced(const command_fields& fields) const;
  [[nodiscard]] bool is_doubtful(const append_message& message) const;
  void find_writers();

  replay_tables& tables_;
  const data_keys& keys_;
  const row_gaps& gaps_;
  conv_id conv_;
  bool is_new_ = false; // the log has its whole history
  bool lacks_settings_ = false;
  bool guesses_policy_ = false;
  std::set<user_id> unsure_members_; // named by a doubtful command
  /// Those who have posted since the last change of permissions.
  std::set<user_id> writers_;
};

} // namespace caucus::storage
