// Finds the newest unread message of a conversation that is worth a push.
#pragma once

#include "model/notifications/attention.hpp"
#include "storage/rocks/state_store.hpp"

#include <map>

namespace caucus {

/// Reads each entry only once, however many members it is asked about. Blocks.
class alert_finder {
public:
  /// Ignores the entries up to `after`. The arguments must outlive the finder.
  alert_finder(storage::state_store& store, const conversation_row& conv,
               const alert_filter& filter, message_seq after = {})
    : store_(store), conv_(conv), filter_(filter), after_(after) {}

  [[nodiscard]] std::optional<alert> find(const member_row& member);

  /// The message that the entry is, or changes. Null if it has expired.
  [[nodiscard]] const conv_entry* find_message(message_seq cause);

private:
  [[nodiscard]] bool may_have_unread(const member_row& member) const;
  const conv_entry* read_entry(message_seq seq);
  std::vector<message_seq> list_causes(const member_row& member);
  attention judge(message_seq cause, const member_row& member);

  storage::state_store& store_;
  const conversation_row& conv_;
  const alert_filter& filter_;
  message_seq after_;
  std::map<message_seq, std::optional<conv_entry>> entries_;
};

} // namespace caucus
