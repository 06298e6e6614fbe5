// Asserts the invariants of conversations, members and results.
#include "storage/apply/invariants.hpp"

#include "model/limits.hpp"
#include "support/invariant.hpp"

#include <algorithm>
#include <functional>

namespace caucus::storage {

namespace {

template <class Key = std::identity>
bool is_strictly_sorted(const auto& items, Key key = {}) {
  return std::ranges::adjacent_find(items, std::greater_equal<>{}, key)
         == items.end();
}

/// Returns a `check_invariant` wrapper that logs `id` on failure.
auto invariants_of(const auto& id) {
  return [&id](bool holds, const char* rule) {
    check_invariant(holds, rule, id.value());
  };
}

void check_conversation_log(const conversation_row& row) {
  const auto check = invariants_of(row.conv);
  const auto is_in_log
    = [&](message_seq seq) { return row.start < seq && seq <= row.head; };
  check(row.start < row.first_seq,
        "a deleted conversation's messages must stay hidden");
  check(row.first_seq <= next_seq(row.head),
        "message expiry must not go beyond the latest seq");
  check(row.last_message <= row.head,
        "the last message's seq must not exceed the latest seq");
  check(row.last_removal <= row.head,
        "the seq of the last member removal must not exceed the latest seq");
  check(row.ordinal <= row.last_message.value(),
        "the message count must not exceed the last message's seq");
  check(std::ranges::all_of(row.pins, is_in_log),
        "pins must refer to existing messages");
  check(row.pins.size() <= limits::pins_max,
        "the pin count must be within its limit");
  check(std::ranges::all_of(row.streams, is_in_log),
        "open streams must refer to existing messages");
  check(is_strictly_sorted(row.streams),
        "the list of open streamed messages must be sorted");
  check(row.streams.size() <= limits::open_streams_max,
        "the open stream count must be within its limit");
}

void check_member_counts(const conversation_row& row) {
  const auto check = invariants_of(row.conv);
  check(row.member_count <= limits::members_max.after,
        "the member count must be within its limit");
  check(row.owner_count <= row.member_count, "every owner is a member");
  if (row.kind == conv_kind::direct)
    check(row.member_count <= 2 && row.owner_count == 0 && !row.has_channel,
          "a direct conversation must have at most two members and no owner");
  if (row.unannounced)
    check(row.kind == conv_kind::direct && row.last_message == message_seq{},
          "only a direct conversation without messages may have the "
          "`unannounced` flag");
}

void check_written_rows(const written_rows& rows) {
  check_invariant(is_strictly_sorted(rows.members, &member_row::user)
                    && is_strictly_sorted(rows.removed),
                  "a command result must list members in order, each once");
  for (const auto& member : rows.members)
    check_invariant(!std::ranges::binary_search(rows.removed, member.user),
                    "a removed member must have no membership row");
}

void check_entry_result(const entry_result& written) {
  const auto& [entry, changes] = written;
  check_written_rows(changes);
  check_invariant(entry.seq != message_seq{},
                  "a stored conversation event must have a seq");
  if (const auto target = entry.target())
    check_invariant(*target < entry.seq, "an event that changes a message must "
                                         "have a higher seq than that message");
  if (const auto* thread = entry.thread())
    check_invariant(
      thread->root <= thread->reply_to && thread->reply_to < entry.seq,
      "a reply must have a higher seq than its parent and its thread root");
  if (!entry.is_message())
    check_invariant(changes.row && changes.row->head == entry.seq,
                    "a new event must have its conversation's latest seq");
}

} // namespace

void check_changed_row(const conversation_row& row,
                       const high_water_marks<conversation_row>& before) {
  const auto check = invariants_of(row.conv);
  check(row.head >= before.head, "a seq must never be reused");
  check(row.first_seq >= before.first_seq,
        "expired messages must never reappear");
  check(row.last_id >= before.last_id,
        "the newest message id must never decrease");
  check(row.last_message >= before.last_message,
        "the last message's seq must never decrease");
  check(row.ordinal - before.ordinal <= row.head.value() - before.head.value(),
        "the message count must not grow faster than the latest seq");
  check(row.has_channel || !before.has_channel,
        "a group must never lose its broadcast channel");
  check_conversation_log(row);
  check_member_counts(row);
}

void check_changed_row(const member_row& row,
                       const high_water_marks<member_row>& before) {
  const auto check = invariants_of(row.user);
  check(row.read >= before.read && row.delivered >= before.delivered,
        "read and delivery positions must never decrease");
  check(row.last_sent >= before.last_sent,
        "the seq of a member's last message must never decrease");
  check(row.read <= row.delivered,
        "the read position must not exceed the delivery position");
  check(row.read_ordinal <= row.read.value(),
        "only messages up to the read position may count as read");
  check(row.joined_after <= row.read,
        "messages from before a member joined must not count as unread");
  if (row.shown)
    check(
      row.shown->read <= row.read && row.shown->delivered <= row.delivered,
      "a published receipt must not be ahead of the member's actual position");
}

void check_apply_result(const apply_result& result) {
  const bool has_written = result.error == errc::none && result.fresh;
  if (const auto* written = result.as<entry_result>()) {
    check_invariant(has_written,
                    "a rejected command must not add a conversation event");
    check_entry_result(*written);
  } else if (const auto* rows = result.as<written_rows>()) {
    check_invariant(result.error == errc::none,
                    "a rejected command must not return rows");
    check_written_rows(*rows);
  } else if (const auto* imported = result.as<import_result>()) {
    check_invariant(imported->changes.row.has_value(),
                    "an import command must return its conversation");
    check_written_rows(imported->changes);
  } else if (result.as<duplicate_result>() != nullptr) {
    check_invariant(!result.fresh && result.outbox_rows == 0,
                    "a duplicate command must have no effect");
  }
}

} // namespace caucus::storage
