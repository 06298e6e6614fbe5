// Synchronises access to the search indexes, and rebuilds those that fail.
#include "storage/search/node_index.hpp"

#include "model/limits/scrub.hpp"
#include "storage/search/shard_index.hpp"

#include <exception>
#include <thread>

namespace caucus::search {

struct node_index::slot {
  shard_id shard;
  shard_index index;
  std::mutex mutex{};
  bool has_failed = false; // the index has failed since it last caught up
  unsigned rounds_to_rest = 0;
  std::atomic<bool> is_behind{true};
};

/// Locks one shard's index. Before unlocking, discards the index if it failed.
class node_index::locked_slot {
public:
  locked_slot(node_index& owner, shard_id shard)
    : owner_(owner), slot_(*owner.slots_.at(shard.value())),
      lock_(slot_.mutex) {}

  ~locked_slot() {
    if (std::uncaught_exceptions() > 0) // see storage::try_reads
      file().fail("the database cannot be read");
    if (const auto status = file().status(); !status) {
      discard();
      if (std::exchange(slot_.has_failed, true))
        slot_.rounds_to_rest = limits::index_retry_rounds;
      ++owner_.failures_;
      owner_.options_.on_failure(slot_.shard, status.error());
    }
    slot_.is_behind = slot_.index.has_work();
    slot_.has_failed = slot_.has_failed && slot_.is_behind;
    if (slot_.shard.value() >= owner_.options_.open_files_max / 2)
      file().close();
  }

  slot* operator->() const noexcept { return &slot_; }
  [[nodiscard]] index_file& file() const noexcept { return slot_.index.file(); }

  [[nodiscard]] bool may_write() const {
    return slot_.rounds_to_rest == 0 && owner_.options_.has_room()
           && owner_.options_.is_on();
  }

  void take_changes() const {
    auto changes = owner_.store_.tracker().take(slot_.shard);
    if (changes.is_replaced)
      discard();
    slot_.index.note_changes(std::move(changes));
  }

  void discard() const {
    file().remove();
    slot_.index.plan_rescan();
  }

private:
  node_index& owner_;
  slot& slot_;
  std::lock_guard<std::mutex> lock_;
};

node_index::node_index(storage::state_store& store, index_options options)
  : store_(store), options_(std::move(options)) {
  store_.tracker().enable();
  index_file{path_of("new")}.remove(); // left by a crashed 1.0.0-rc.1 purge
  for (std::uint16_t i = 0; i < limits::shard_count; ++i)
    slots_.emplace_back(
      new slot{shard_id{i}, {store, shard_id{i}, path_of(std::to_string(i))}});
}

node_index::~node_index() = default;

std::filesystem::path node_index::path_of(std::string_view name) const {
  return options_.directory / (std::string{name} + ".sqlite");
}

void node_index::begin_round(bool may_defer) {
  const bool is_on = options_.is_on();
  for (const auto& each : slots_) {
    const locked_slot locked{*this, each->shard};
    if (!may_defer || store_.tracker().is_due(each->shard))
      locked.take_changes();
    if (locked->rounds_to_rest > 0)
      --locked->rounds_to_rest;
    if (!is_on && locked.file().exists())
      locked.discard();
  }
  if (std::error_code ignored; !is_on)
    std::filesystem::remove(options_.directory, ignored);
}

bool node_index::step() {
  for (std::size_t i = 0; i < slots_.size(); ++i) {
    const auto& next = *slots_[turn_++ % slots_.size()];
    if (!next.is_behind)
      continue;
    if (const locked_slot locked{*this, next.shard}; locked.may_write()) {
      locked->index.step(limits::index_step_messages);
      return true;
    }
  }
  return false;
}

segment_list node_index::list_segments(shard_id shard,
                                       std::span<const conv_id> convs,
                                       std::size_t& budget,
                                       std::span<const std::string> terms) {
  const locked_slot locked{*this, shard};
  locked.take_changes();
  std::size_t nothing = 0;
  const bool is_current
    = locked->index.catch_up(convs, locked.may_write() ? budget : nothing);
  segment_list found;
  found.segments.reserve(convs.size());
  for (const auto& conv : convs)
    locked.file().list_segments(conv, terms, found.segments);
  found.is_complete = is_current && locked.file().status();
  return found;
}

lookup node_index::find(const conv_id& conv, seq_range seqs,
                        const std::vector<std::string>& terms) {
  const locked_slot locked{*this, shard_of(conv)};
  return locked.file().find(conv, seqs, terms);
}

bool node_index::purge(shard_id shard, const std::atomic<bool>& stop) {
  // Yielding lets a waiting search take the lock.
  for (purge_cursor cursor; !stop; std::this_thread::yield()) {
    const locked_slot locked{*this, shard};
    locked.take_changes();
    auto& file = locked.file();
    if (!file.exists())
      return true;
    if (locked.may_write()) {
      if (locked->index.purge_step(cursor, limits::index_step_messages)
          && file.status())
        continue;
      file.empty_log();
      if (file.status())
        return true;
    }
    // Deleting the whole index file removes the deleted words too.
    locked.discard();
    return !file.exists();
  }
  return false;
}

bool node_index::verify(shard_id shard, std::int64_t& block) {
  const locked_slot locked{*this, shard};
  auto& file = locked.file();
  const auto first = std::exchange(block, 0);
  if (!file.exists())
    return true;
  if (first == 0) {
    file.verify_tables();
    // On reopening, SQLite silently drops the damaged end of its WAL.
    locked->index.plan_rescan();
  }
  block = file.verify_blocks(first, limits::scrub_step_index_blocks);
  return file.status().has_value();
}

bool node_index::is_behind(shard_id shard) const {
  return slots_.at(shard.value())->is_behind && options_.is_on();
}

std::size_t node_index::shards_behind() const {
  return static_cast<std::size_t>(std::ranges::count_if(
    slots_, [](const auto& each) { return each->is_behind.load(); }));
}

} // namespace caucus::search
