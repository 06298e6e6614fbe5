// Finds the messages and other entries that are older than their conversation's
// retention period.
#include "actors/maintenance/retention/expiry_scan.hpp"

#include "model/limits.hpp"
#include "model/limits/retention.hpp"
#include "model/snowflake.hpp"

#include <algorithm>

namespace caucus {

unix_ms sent_time_of(const conv_entry& entry, unix_ms now) {
  const auto id_time = snowflake::time_of(entry.id);
  // Prefer the time embedded in the message id: ids never decrease, even if a
  // leader's clock is behind. Ignore that time if it is in the future.
  if (const auto* message = entry.as<message_entry>();
      message != nullptr && !message->imported && id_time <= now)
    return id_time;
  // An imported timestamp in the future must not block later messages' expiry.
  return std::min(snowflake::display_time(entry.id, entry.ts), id_time);
}

expiry_work expiry_scan::take_step() {
  const auto table = keep_.count() > 0 ? storage::data_table::conversation
                                       : storage::data_table::expiring_group;
  const auto ids = store_.positions(shard_, {table, {}, {}}, after_,
                                    limits::retention_step_conversations);
  expiry_work work;
  for (const auto& id : ids) {
    if (const auto conv = store_.conversation(conv_id{id})) {
      const auto first_kept = find_first_kept(*conv);
      if (first_kept > conv->first_seq)
        work.commands.push_back(
          {conv->conv, first_kept, now_, keep_time_of(*conv) != keep_});
      work.rows += 1 + first_kept.value() - conv->first_seq.value();
    }
    if (work.rows > limits::retention_step_entries)
      return work; // the next step resumes this conversation
    after_ = id;
    ++conversations_;
  }
  is_finished_ = ids.size() < limits::retention_step_conversations;
  return work;
}

std::chrono::seconds
expiry_scan::keep_time_of(const conversation_row& conv) const {
  const std::chrono::seconds own{conv.keep_messages_s};
  return own.count() == 0 || (keep_.count() > 0 && keep_ < own) ? keep_ : own;
}

/// Returns the first seq to retain. Only an unexpired user message stops the
/// scan, not a system message: imports append old messages after recent system
/// messages, which then expire along with them.
message_seq expiry_scan::find_first_kept(const conversation_row& conv) {
  const auto keep = keep_time_of(conv);
  auto first_kept = conv.first_seq;
  if (keep.count() == 0)
    return first_kept;
  const message_seq end{first_kept.value() + limits::retention_step_entries};
  for (auto seq = first_kept; seq <= conv.head && seq < end;
       seq = next_seq(seq)) {
    const auto entry = store_.entry(conv, seq);
    if (!entry) // deleted concurrently
      break;
    if (sent_time_of(*entry, now_) <= now_ - in_ms(keep))
      first_kept = next_seq(seq);
    else if (entry->is_message())
      break;
  }
  return first_kept;
}

} // namespace caucus
