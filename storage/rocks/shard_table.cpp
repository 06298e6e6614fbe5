// Tracks each shard's applied Raft log index, and which copy (generation) of
// its tables is current.
#include "storage/rocks/shard_table.hpp"

#include <algorithm>

namespace caucus::storage {

io_status shard_table::load(const rocks_handles& handles) {
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    const shard_id shard{i};
    std::optional<shard_state> state;
    if (auto status
        = read_row(handles, handles.data, shard_state_key(shard), state);
        !status)
      return unexpected{io_error{"the applied index of shard "
                                   + std::to_string(i) + ": "
                                   + status.error().message,
                                 status.error().damaged}};
    set(shard, std::move(state).value_or(shard_state{}));
    filter(shard).note_unknown_changes(applied(shard));
    memberships(shard).forget_through(applied(shard));
  }
  return {};
}

void shard_table::set(shard_id shard, shard_state state) {
  auto& now = states_[shard.value()];
  now = std::move(state);
  generation_[shard.value()].store(now.generation.value(),
                                   std::memory_order_release);
  applied_[shard.value()].store(now.applied.value(), std::memory_order_release);
}

void shard_table::dropped(shard_id shard) {
  ++drops_[shard.value()];
  ++replacements_;
  set(shard, {});
  blocks(shard).clear();
  tracker_.note_replacement(shard);
  set_log_seconds(shard, 0);
  std::erase_if(outdated_, [shard](const auto& one) {
    return one.first == shard; // already deleted; generations may be reused
  });
  // Discard any incoming Raft snapshot too, because one of its chunks may still
  // be written after the shard's deletion.
  give_up_staging(shard);
}

void shard_table::begin_staging(shard_id shard, const snapshot_meta& meta) {
  auto& newest = newest_generation_[shard.value()];
  newest = std::max(newest, states_[shard.value()].generation.value()) + 1;
  staged_[shard] = {data_generation{newest}, meta};
}

void shard_table::give_up_staging(shard_id shard) {
  if (const auto one = staged_.extract(shard))
    outdate(shard, one.mapped().generation);
}

staged_tables* shard_table::staged(shard_id shard) {
  const auto found = staged_.find(shard);
  return found == staged_.end() ? nullptr : &found->second;
}

void shard_table::installed(shard_id shard) {
  const auto one = staged_.extract(shard);
  ++replacements_;
  outdate(shard, states_[shard.value()].generation);
  filter(shard).note_unknown_changes(one.mapped().meta.index);
  memberships(shard).forget_through(one.mapped().meta.index);
  blocks(shard).clear();
  set(shard, shard_state::at(one.mapped().meta, one.mapped().generation));
  tracker_.note_replacement(shard);
}

void shard_table::outdate(shard_id shard, data_generation generation) {
  auto& newest = newest_generation_[shard.value()];
  newest = std::max(newest, generation.value());
  outdated_.emplace_back(shard, generation);
}

std::vector<std::pair<shard_id, data_generation>> shard_table::take_outdated() {
  return std::exchange(outdated_, {});
}

} // namespace caucus::storage
