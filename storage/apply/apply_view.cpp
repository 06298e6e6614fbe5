// Gives the state machine access to the tables.
#include "storage/apply/apply_view.hpp"

#include "model/limits.hpp"
#include "support/invariant.hpp"

#include <algorithm>
#include <iterator>
#include <ranges>

namespace caucus::storage {

apply_view::apply_view(row_reader reader, key_finder finder,
                       std::size_t cache_percent)
  : reader_(std::move(reader)), finder_(std::move(finder)),
    conversations_(limits::apply_conversations_max * cache_percent / 100),
    members_(limits::apply_members_max * cache_percent / 100) {}

bool apply_view::get(const std::string& key, std::string& value) {
  if (!status_)
    return false;
  if (const auto mine = changes_.find(key); mine != changes_.end()) {
    value = mine->second.value_or("");
    return mine->second.has_value();
  }
  if (is_erased(key))
    return false;
  const auto found = reader_(key, value);
  if (found == row_found::failed)
    status_ = unexpected{"cannot read a row from the database"};
  return found == row_found::yes;
}

void apply_view::damaged(const std::string& key) {
  auto table
    = static_cast<unsigned>(table_of(key).value_or(data_table::shard_state));
  status_ = unexpected{"damaged row in table " + std::to_string(table)};
}

bool apply_view::exists(const std::string& key) {
  std::string value;
  return get(key, value);
}

apply_view::cached_conversation* apply_view::conversation(const data_keys& keys,
                                                          const conv_id& conv) {
  auto key = keys.conversation(conv);
  if (auto* here = conversations_.find(key))
    return here;
  conversation_row row;
  if (!read(key, row))
    return nullptr;
  row.conv = conv;
  return conversations_.add(std::move(key), std::move(row));
}

apply_view::cached_member* apply_view::member(const data_keys& keys,
                                              const conv_id& conv,
                                              const user_id& user) {
  auto key = keys.member(conv, user);
  if (auto* here = members_.find(key))
    return here;
  member_row row;
  if (!read(key, row))
    return nullptr;
  row.user = user;
  return members_.add(std::move(key), std::move(row));
}

log_clock& apply_view::clock(shard_id shard, const data_keys& keys) {
  const auto [i, fresh] = clocks_.try_emplace(shard);
  if (fresh)
    read(keys.log_clock(), i->second); // a missing row counts as zero
  return i->second;
}

feed_bounds& apply_view::feed(shard_id shard, const data_keys& keys) {
  const auto [i, fresh] = feeds_.try_emplace(shard);
  if (fresh)
    read(keys.feed_bounds(), i->second); // missing if never trimmed
  return i->second;
}

void apply_view::erase(cached_conversation& row) {
  erase(row.key);
  conversations_.erase(row);
}

void apply_view::erase(cached_member& row) {
  erase(row.key);
  members_.erase(row);
}

// -- key ranges ---------------------------------------------------------------

bool apply_view::is_erased(const std::string& key) const {
  const auto next = erased_.upper_bound(key);
  return next != erased_.begin() && key < std::prev(next)->second;
}

std::vector<std::string> apply_view::keys_in(const std::string& begin,
                                             const std::string& end,
                                             std::size_t limit) {
  std::vector<std::string> keys;
  // The result must not depend on how commands are split into write batches,
  // which differs between replicas. So skip the pending range deletions, and
  // read extra keys, because each pending write may delete one.
  const auto wanted = limit + changes_.size();
  for (auto from = begin; status_ && from < end && keys.size() < wanted;) {
    const auto next = erased_.upper_bound(from);
    if (is_erased(from)) {
      from = std::prev(next)->second;
      continue;
    }
    const auto& to = next == erased_.end() ? end : std::min(end, next->first);
    std::vector<std::string> found;
    if (!finder_(from, to, wanted - keys.size(), found))
      status_ = unexpected{"cannot read the keys of a table"};
    keys.append_range(found | std::views::as_rvalue);
    from = to;
  }
  if (!status_)
    return {};
  std::erase_if(
    keys, [this](const std::string& key) { return changes_.contains(key); });
  const auto last = changes_.lower_bound(end);
  for (auto i = changes_.lower_bound(begin); i != last; ++i)
    if (i->second)
      keys.push_back(i->first);
  std::sort(keys.begin(), keys.end());
  keys.resize(std::min(keys.size(), limit));
  return keys;
}

void apply_view::erase_range(std::string begin, std::string end) {
  check_invariant(begin <= end,
                  "a deleted key range must not end before it begins");
  const auto forget = [](auto& cache, const std::string& key) {
    if (auto* row = cache.find(key))
      cache.erase(*row);
  };
  if (const auto table = table_of(begin);
      table == data_table::conversation || table == data_table::member)
    for (const auto& key : keys_in(begin, end)) {
      forget(conversations_, key);
      forget(members_, key);
    }
  changes_.erase(changes_.lower_bound(begin), changes_.lower_bound(end));
  // Merge overlapping ranges, so that `is_erased` needs only one lookup.
  auto next = erased_.upper_bound(begin);
  if (next != erased_.begin() && std::prev(next)->second >= begin)
    begin = (--next)->first;
  for (; next != erased_.end() && next->first <= end;
       next = erased_.erase(next))
    end = std::max(end, next->second);
  erased_.emplace(std::move(begin), std::move(end));
}

const row_changes& apply_view::changes() {
  const auto keep = [this](const auto& key, const auto& row) {
    changes_.insert_or_assign(key, encode(row));
  };
  conversations_.flush(keep);
  members_.flush(keep);
  return changes_;
}

void apply_view::done() {
  changes_.clear();
  erased_.clear();
  conversations_.trim();
  members_.trim();
}

void apply_view::forget() {
  changes_.clear();
  conversations_.clear();
  members_.clear();
  clocks_.clear();
  feeds_.clear();
  erased_.clear();
  status_ = {};
}

} // namespace caucus::storage
