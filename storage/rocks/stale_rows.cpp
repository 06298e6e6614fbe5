// Finds the rows that a state machine write batch deletes or overwrites, so
// that the next purge removes their old versions from disk.
//
// The state machine does not report what it removed. This file infers that from
// writes to the tables `job_queue`, `former`, `change` and `message`, so review
// it whenever a command gets a new way to remove text.
#include "storage/rocks/stale_rows.hpp"

#include "model/limits.hpp"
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
    return decode(value, row) && row.body_hash <= dedupe_row::checksum_max;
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

/// Whether two keys differ only in their final numbers, which are consecutive.
bool is_next_key(std::string_view before, std::string_view key) {
  constexpr auto number_size = sizeof(std::uint64_t);
  return key.size() == before.size() && key.size() > number_size
         && key.starts_with(before.substr(0, key.size() - number_size))
         && last_number_of(key) == last_number_of(before) + 1;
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

stale_rows stale_rows::whole_shard(shard_id shard) {
  stale_rows rows;
  rows.keys.add(shard_begin(shard), shard_end(shard));
  return rows;
}

void stale_rows::add(const stale_rows& other) {
  for (const auto& [first, last] : other.keys.spans())
    keys.add(first, last);
  for (const auto& [first, last] : other.values.spans())
    values.add(first, last);
}

void stale_rows::add_rows(const std::string& first, const std::string& last) {
  const auto table = *table_of(first);
  if (owners_of(table).purge == purged::with_key) {
    // Add the whole table, so that the stored list contains no such key.
    const auto [shard, generation] = *generation_of(first);
    const data_keys tables{shard, generation};
    keys.add(tables.begin_of(table), tables.end_of_table(table));
    return;
  }
  // Keep a run of expired messages in one range.
  const auto next = values.spans().upper_bound(first);
  const bool continues_run = next != values.spans().begin()
                             && is_next_key(std::prev(next)->second, first);
  values.add(continues_run ? std::prev(next)->second : first, last);
}

std::map<shard_id, stale_rows> find_stale_rows(apply_view& batch) {
  std::map<shard_id, stale_rows> found;
  const auto shard_in
    = [](const std::string& key) { return generation_of(key)->first; };
  const auto note
    = [&](const std::string& key) { found[shard_in(key)].add_rows(key, key); };
  // Mark every deleted row for the next purge from disk. Some rows, such as a
  // streamed message's chunks, hold text that a user may delete later.
  for (const auto& [begin, end] : batch.erased())
    if (owners_of(*table_of(begin)).purge != purged::never)
      found[shard_in(begin)].add_rows(begin, end);
  std::bitset<limits::raft_group_count> removes_text;
  for (const auto& [key, value] : batch.changes())
    if (const auto table = *table_of(key); table == data_table::job_queue)
      removes_text.set(shard_in(key).value()); // see `note_removed_text`
    else if (table == data_table::former)
      // Mark a deleted conversation for the next purge from disk, even if the
      // same write batch has recreated it.
      note(conversation_key_of(key));
    else if (value ? owners_of(table).purge == purged::always
                   : owners_of(table).purge != purged::never)
      note(key);
  if (removes_text.none())
    return found;
  for (const auto& [key, value] : batch.changes())
    if (value && removes_text[shard_in(key).value()]
        && may_replace_text(*table_of(key), *value))
      note(key);
    else if (!value && table_of(key) == data_table::message)
      // An expired system message may have held the group's former title, so
      // purge the old versions of the conversation row too.
      note(conversation_key_of(key));
  return found;
}

} // namespace caucus::storage
