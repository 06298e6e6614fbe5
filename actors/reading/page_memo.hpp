// Remembers the rows that the items of one page share.
#pragma once

#include "storage/rocks/state_store.hpp"

#include <map>
#include <optional>
#include <utility>

namespace caucus {

/// Reads each conversation, member and erasure once. It must not outlive the
/// page, because it never notices a change.
class page_memo {
public:
  explicit page_memo(storage::state_store& store) : store_(store) {}

  /// Reads the row again if it is older than the entry `seq`.
  const std::optional<conversation_row>& conversation(const conv_id& conv,
                                                      message_seq seq) {
    auto& known = convs_[conv];
    if (!known.row || known.row->head < seq)
      known = {store_.conversation(conv)};
    return known.row;
  }

  /// The row is newer than the last result of `conversation`, so a user who has
  /// left gets none of the later entries.
  const std::optional<member_row>& member(const conv_id& conv,
                                          const user_id& user) {
    const auto [known, is_new] = convs_[conv].members.try_emplace(user);
    if (is_new)
      known->second = store_.member(conv, user);
    return known->second;
  }

  erasure_lookup erasures(shard_id shard) {
    return [this, shard](const user_id& user) {
      const auto [known, is_new] = erased_.try_emplace({shard, user});
      if (is_new)
        known->second = store_.erasures(shard)(user);
      return known->second;
    };
  }

  /// Like `state_store::message_for`.
  std::optional<conv_entry> message_for(const conversation_row& conv,
                                        const user_id& user, message_seq seq) {
    auto found = store_.message(conv, seq);
    if (found)
      store_.redact_for(conv, user, *found, erasures(shard_of(conv.conv)));
    return found;
  }

private:
  struct known_conversation {
    std::optional<conversation_row> row{};
    std::map<user_id, std::optional<member_row>> members{};
  };

  storage::state_store& store_;
  std::map<conv_id, known_conversation> convs_;
  std::map<std::pair<shard_id, user_id>, bool> erased_;
};

} // namespace caucus
