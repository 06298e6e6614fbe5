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

/// Returns a `check_invariant` that names `id` in the log.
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
        "a deleted conversation's entries stay hidden");
  check(row.first_seq <= next_seq(row.head), "only existing entries expire");
  check(row.last_message <= row.head, "the last message is in the log");
  check(row.last_removal <= row.head, "the last removal is in the log");
  check(row.ordinal <= row.last_message.value(), "only messages are counted");
  check(std::ranges::all_of(row.pins, is_in_log), "pins are in the log");
  check(row.pins.size() <= limits::pins_max, "pins are bounded");
  check(std::ranges::all_of(row.streams, is_in_log),
        "open streams are in the log");
  check(is_strictly_sorted(row.streams), "open streams are sorted");
  check(row.streams.size() <= limits::open_streams_max,
        "open streams are bounded");
}

void check_member_counts(const conversation_row& row) {
  const auto check = invariants_of(row.conv);
  check(row.member_count <= limits::members_max.after, "members are bounded");
  check(row.owner_count <= row.member_count, "every owner is a member");
  if (row.kind == conv_kind::direct)
    check(row.member_count <= 2 && row.owner_count == 0 && !row.has_channel,
          "a direct conversation has two people and no owner");
  if (row.unannounced)
    check(row.kind == conv_kind::direct && row.last_message == message_seq{},
          "the first message announces a direct conversation");
}

void check_written_rows(const written_rows& rows) {
  check_invariant(is_strictly_sorted(rows.members, &member_row::user)
                    && is_strictly_sorted(rows.removed),
                  "a result lists members in order, each once");
  for (const auto& member : rows.members)
    check_invariant(!std::ranges::binary_search(rows.removed, member.user),
                    "a removed member has no row");
}

void check_entry_result(const entry_result& written) {
  const auto& [entry, changes] = written;
  check_written_rows(changes);
  check_invariant(entry.seq != message_seq{}, "a stored entry has a seq");
  if (const auto target = entry.target())
    check_invariant(*target < entry.seq, "a change follows its message");
  if (const auto* thread = entry.thread())
    check_invariant(thread->root <= thread->reply_to
                      && thread->reply_to < entry.seq,
                    "a reply follows its original and the thread's root");
  if (!entry.is_message())
    check_invariant(changes.row && changes.row->head == entry.seq,
                    "a new entry is the head of its conversation");
}

} // namespace

void check_changed_row(const conversation_row& row,
                       const high_water_marks<conversation_row>& before) {
  const auto check = invariants_of(row.conv);
  check(row.head >= before.head, "a seq is never reused");
  check(row.first_seq >= before.first_seq, "expired entries never return");
  check(row.last_id >= before.last_id, "the newest id never decreases");
  check(row.last_message >= before.last_message,
        "the last message never moves back");
  check(row.ordinal - before.ordinal <= row.head.value() - before.head.value(),
        "each entry counts as at most one message");
  check(row.has_channel || !before.has_channel, "a group keeps its channel");
  check_conversation_log(row);
  check_member_counts(row);
}

void check_changed_row(const member_row& row,
                       const high_water_marks<member_row>& before) {
  const auto check = invariants_of(row.user);
  check(row.read >= before.read && row.delivered >= before.delivered,
        "receipts never move back");
  check(row.last_sent >= before.last_sent,
        "a member's last message never moves back");
  check(row.read <= row.delivered, "what is read is delivered");
  check(row.read_ordinal <= row.read.value(),
        "only messages up to the receipt count as read");
  check(row.joined_after <= row.read,
        "messages from before a join are not unread");
  if (row.shown)
    check(row.shown->read <= row.read && row.shown->delivered <= row.delivered,
          "others never see a receipt ahead of the real one");
}

void check_apply_result(const apply_result& result) {
  const bool has_written = result.error == errc::none && result.fresh;
  if (const auto* written = result.as<entry_result>()) {
    check_invariant(has_written, "a refused command adds no entry");
    check_entry_result(*written);
  } else if (const auto* rows = result.as<written_rows>()) {
    check_invariant(result.error == errc::none,
                    "a refused command returns no rows");
    check_written_rows(*rows);
  } else if (const auto* imported = result.as<import_result>()) {
    check_invariant(imported->changes.row.has_value(),
                    "an import returns its conversation");
    check_written_rows(imported->changes);
  } else if (result.as<duplicate_result>() != nullptr) {
    check_invariant(!result.fresh && result.outbox_rows == 0,
                    "a retry has no effect");
  }
}

} // namespace caucus::storage
