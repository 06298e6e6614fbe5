// Keeps a user's conversation list and its sort keys up to date.
#include "actors/reading/inbox.hpp"

#include <algorithm>
#include <map>

namespace caucus {

namespace {

using summary_table
  = std::array<const storage::change_summary*, limits::shard_count>;

summary_table index_by_shard(const change_summaries& changes) {
  summary_table table{};
  for (const auto& summary : changes)
    if (summary.shard.value() < table.size()) // or the peer is faulty
      table[summary.shard.value()] = &summary;
  return table;
}

constexpr auto conv_of_entry
  = [](const auto& entry) -> const conv_id& { return entry.row.conv; };

} // namespace

inbox::entry::entry(membership_row membership)
  : row(std::move(membership)), shard(shard_of(row.conv)),
    hash(storage::change_summary::hash_of(row.conv.value())) {}

/// Keeps the values, on which a concurrent request may rely.
void inbox::entry::make_stale() {
  for (auto& key : keys)
    key.read_at = {};
}

inbox::inbox(memberships rows, log_index list_position)
  : list_position_(list_position) {
  entries_.reserve(rows.size());
  for (auto& row : rows)
    entries_.emplace_back(std::move(row));
}

std::vector<conv_id> inbox::first_ids(std::size_t limit) const {
  std::vector<conv_id> ids;
  ids.reserve(std::min(limit, size()));
  for (const auto& one : std::span{entries_}.first(std::min(limit, size())))
    ids.push_back(one.row.conv);
  return ids;
}

void inbox::update_list(const memberships& changed, log_index position) {
  if (position < list_position_)
    return; // a later read has overtaken this one
  list_position_ = position;
  if (changed.empty())
    return;
  std::vector<entry> added;
  for (const auto& row : changed)
    if (auto* known = find(row.conv)) {
      known->row = row;
      known->make_stale();
    } else {
      auto& one = added.emplace_back(row);
      one.changed_by = positions_[one.shard.value()];
    }
  const auto first_added
    = entries_.insert(entries_.end(), added.begin(), added.end());
  std::ranges::inplace_merge(entries_, first_added, {}, conv_of_entry);
  std::erase_if(entries_, [](const entry& one) { return one.row.gone; });
}

std::vector<log_position> inbox::positions() const {
  shard_set used;
  for (const auto& one : entries_)
    used[one.shard.value()] = true;
  std::vector<log_position> found;
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    if (used[i])
      found.push_back({shard_id{i}, positions_[i]});
  return found;
}

void inbox::invalidate(const change_summaries& changes) {
  const auto table = index_by_shard(changes);
  for (auto& one : entries_) {
    const auto* summary = table[one.shard.value()];
    if (summary == nullptr || !summary->may_have(one.hash))
      continue;
    // A lower index comes from a late response, a lagging leader, or a log that
    // has lost entries.
    const auto position = positions_[one.shard.value()];
    if (summary->applied < position)
      one.make_stale();
    one.changed_by = std::max(summary->applied, position);
  }
  for (std::size_t shard = 0; shard < table.size(); ++shard)
    if (table[shard] != nullptr)
      positions_[shard] = std::max(positions_[shard], table[shard]->applied);
}

memberships inbox::find_stale(inbox_order order, shard_set skipped,
                              const conv_id& after, std::size_t limit) const {
  memberships found;
  for (const auto& one : entries_after(after)) {
    if (found.size() == limit)
      break;
    if (const auto read_at = one.keys[std::to_underlying(order)].read_at;
        (read_at == log_index{} || read_at < one.changed_by)
        && !skipped[one.shard.value()])
      found.push_back(one.row);
  }
  return found;
}

void inbox::store_keys(inbox_order order, const memberships& asked,
                       const sync_rows& response) {
  const std::map<shard_id, log_index> applied{response.applied.begin(),
                                              response.applied.end()};
  std::map<std::string_view, std::int64_t> values;
  for (const auto& [value, conv] : response.times)
    values.emplace(conv.value(), value);
  for (const auto& row : asked) {
    auto* one = find(row.conv);
    const auto read = one != nullptr ? applied.find(one->shard) : applied.end();
    if (read == applied.end())
      continue;
    auto& key = one->keys[std::to_underlying(order)];
    if (read->second < key.read_at)
      continue;
    const auto value = values.find(row.conv.value());
    key = {value != values.end() ? std::optional{value->second} : std::nullopt,
           row == one->row ? read->second : log_index{}};
  }
}

std::vector<inbox::keyed_row> inbox::keys(inbox_order order,
                                          shard_set skipped) const {
  std::vector<keyed_row> found;
  for (const auto& one : entries_)
    if (const auto& value = one.keys[std::to_underlying(order)].value;
        value && !skipped[one.shard.value()])
      found.emplace_back(*value, &one.row);
  return found;
}

memberships inbox::find_changed(const change_summaries& changes,
                                const frame::since_list& named,
                                const conv_id& after) const {
  const auto table = index_by_shard(changes);
  const auto rest = entries_after(after);
  std::vector<bool> is_named(rest.size());
  for (const auto& [conv, seq] : named)
    if (const auto one
        = std::ranges::lower_bound(rest, conv, {}, conv_of_entry);
        one != rest.end() && one->row.conv == conv)
      is_named[static_cast<std::size_t>(one - rest.begin())] = true;
  memberships found;
  for (std::size_t i = 0; i < rest.size(); ++i)
    if (const auto* summary = table[rest[i].shard.value()];
        summary == nullptr || summary->may_have(rest[i].hash) || is_named[i])
      found.push_back(rest[i].row);
  return found;
}

inbox::entry* inbox::find(const conv_id& conv) {
  const auto one = std::ranges::lower_bound(entries_, conv, {}, conv_of_entry);
  return one != entries_.end() && one->row.conv == conv ? &*one : nullptr;
}

std::span<const inbox::entry> inbox::entries_after(const conv_id& conv) const {
  return {std::ranges::upper_bound(entries_, conv, {}, conv_of_entry),
          entries_.end()};
}

} // namespace caucus
