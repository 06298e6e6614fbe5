// Finds the rows that a state machine write batch deletes or overwrites, so
// that the next purge removes their old versions from disk.
//
// The state machine does not report what it removed. This file infers that from
// writes to the tables `job_queue`, `former`, `change` and `message`, so review
// it whenever a command gets a new way to remove text.
#include "storage/rocks/stale_rows.hpp"

#include "model/limits.hpp"
#include "model/limits/jobs.hpp"
#include "storage/apply/apply_view.hpp"
#include "storage/format/keys.hpp"
#include "storage/format/ownership.hpp"

#include <algorithm>
#include <bitset>

namespace caucus::storage {

namespace {

/// Whether this write may have overwritten user text. False for the bookkeeping
/// rows that an edit or deletion writes in addition to the message.
bool may_replace_text(data_table table, std::string_view value) {
  if (dedupe_row row; table == data_table::dedupe) // see `forget_hash`
    return decode(value, row) && row.body_hash == 0;
  if (table != data_table::change)
    return owners_of(table).purge == purged::with_text;
  conv_entry entry;
  return !decode(value, entry) || entry.as<reaction_entry>() != nullptr
         || entry.as<click_entry>() != nullptr;
}

/// Returns the `conversation` row key for a key whose first component is a
/// conversation id.
std::string conversation_key_of(const std::string& key) {
  const auto [shard, generation] = *generation_of(key);
  const data_keys keys{shard, generation};
  const auto rest = rest_of(key, keys.begin_of(*table_of(key)));
  return keys.conversation(rest.substr(0, rest.find('\0')));
}

/// Parses a message key without its shard, generation and table prefix. A range
/// bound may lack the seq, in which case `default_seq` is used.
message_span::position parse_message_key(std::string_view rest,
                                         std::uint64_t default_seq) {
  const auto conv = rest.substr(0, rest.find('\0'));
  const bool has_seq = rest.size() == conv.size() + 1 + sizeof default_seq;
  return {std::string{conv}, has_seq ? last_number_of(rest) : default_seq};
}

} // namespace

void span_set::add(std::string first, std::string last) {
  auto next = spans_.upper_bound(first);
  if (next != spans_.begin() && std::prev(next)->second >= first)
    first = (--next)->first;
  for (; next != spans_.end() && next->first <= last; next = spans_.erase(next))
    last = std::max(last, next->second);
  spans_.emplace(std::move(first), std::move(last));
}

void span_set::coarsen(std::size_t count_max) {
  if (spans_.size() <= count_max)
    return;
  // Order the gaps between key ranges by the common prefix length of their two
  // ends. A longer prefix means a narrower gap.
  std::multimap<std::ptrdiff_t, std::pair<std::string, std::string>> gaps;
  for (auto next = std::next(spans_.begin()); next != spans_.end(); ++next) {
    const auto& from = std::prev(next)->second;
    gaps.emplace(std::ranges::mismatch(from, next->first).in1 - from.begin(),
                 std::pair{from, next->first});
  }
  for (auto gap = gaps.rbegin(); spans_.size() > count_max / 2 + 1; ++gap)
    add(gap->second.first, gap->second.second);
}

bool span_set::overlaps(std::string_view first, std::string_view last) const {
  const auto next = spans_.upper_bound(last);
  return next != spans_.begin() && std::prev(next)->second >= first;
}

void stale_rows::add(const stale_rows& other) {
  for (const auto& [first, last] : other.erased.spans())
    erased.add(first, last);
  for (const auto& [first, last] : other.overwritten.spans())
    overwritten.add(first, last);
}

void stale_rows::add_shard(shard_id shard) {
  erased.add(shard_begin(shard), shard_end(shard));
}

std::vector<message_span> stale_rows::messages(const data_keys& keys) const {
  const auto head = keys.begin_of(data_table::message);
  std::vector<message_span> found;
  for (const auto* set : {&erased, &overwritten})
    for (const auto& [first, last] : set->spans()) {
      if (last < head || first >= end_of(head))
        continue;
      auto& span = found.emplace_back();
      if (first.starts_with(head))
        span.first = parse_message_key(rest_of(first, head), 0);
      if (last.starts_with(head))
        span.last = parse_message_key(rest_of(last, head), UINT64_MAX);
    }
  return found;
}

void note_stale_rows(apply_view& batch, std::span<stale_rows> by_shard) {
  const auto shard_in
    = [](const std::string& key) { return generation_of(key)->first.value(); };
  const auto note = [&](span_set stale_rows::*which, const std::string& first,
                        const std::string& last) {
    auto& set = by_shard[shard_in(first)].*which;
    set.add(first, last);
    set.coarsen(limits::stale_spans_max);
  };
  // Mark every deleted row for the next purge from disk. Some rows, such as a
  // streamed message's chunks, hold text that a user may delete later.
  for (const auto& [begin, end] : batch.erased())
    if (owners_of(*table_of(begin)).purge != purged::never)
      note(&stale_rows::erased, begin, end);
  std::bitset<limits::raft_group_count> removes_text;
  for (const auto& [key, value] : batch.changes())
    if (const auto table = *table_of(key); table == data_table::job_queue)
      removes_text.set(shard_in(key)); // `note_removed_text` writes this row
    else if (table == data_table::former)
      // Mark a deleted conversation for the next purge from disk, even if the
      // same write batch has recreated it.
      note(&stale_rows::erased, conversation_key_of(key),
           conversation_key_of(key));
    else if (!value && owners_of(table).purge != purged::never)
      note(&stale_rows::erased, key, key);
    else if (owners_of(table).purge == purged::always)
      note(&stale_rows::overwritten, key, key);
  if (removes_text.none())
    return;
  for (const auto& [key, value] : batch.changes())
    if (value && removes_text[shard_in(key)]
        && may_replace_text(*table_of(key), *value))
      note(&stale_rows::overwritten, key, key);
    else if (!value && table_of(key) == data_table::message)
      // An expired system message may have held the group's former title, so
      // purge the old versions of the conversation row too.
      note(&stale_rows::overwritten, conversation_key_of(key),
           conversation_key_of(key));
}

} // namespace caucus::storage
