// Applies committed Raft log entries to the tables.
#pragma once

#include "model/log/apply_result.hpp"
#include "model/log/log.hpp"
#include "storage/rocks/log_store.hpp"

#include <cstddef>
#include <memory>
#include <span>
#include <vector>

namespace caucus::storage {

struct rocks_handles;
class shard_table;

/// Committed Raft log entries of one shard, in order and without gaps.
struct apply_request {
  shard_id shard{};
  std::vector<log_entry> entries{};
};

/// The results of one Raft log entry. No-op and configuration entries have
/// none.
struct applied_entry {
  log_index index{};
  std::vector<apply_result> results{}; // one per command of the batch
};

/// Thread safe. Each applier has its own apply caches and write batch, so calls
/// for different appliers run in parallel.
class state_writer {
public:
  /// `handles` and the shared `table` must outlive this object. `cache_percent`
  /// scales the apply caches.
  state_writer(const rocks_handles& handles, shard_table& table,
               std::size_t cache_percent = 100, std::size_t appliers = 1);
  ~state_writer();

  /// Applies Raft log entries of one or more shards. Writes the rows and each
  /// shard's applied index in ONE unsynced batch: a crash keeps both or
  /// neither. Skips entries that were applied before; their results are empty.
  /// Returns one item per entry, in order. Fails if a payload cannot be
  /// decoded: the node must stop, or its tables would differ from other
  /// replicas'. All shards must have the same `worker_of`.
  io_status apply(std::span<const apply_request> requests,
                  std::vector<std::vector<applied_entry>>& out);

private:
  class impl;

  shard_table& table_;
  std::vector<std::unique_ptr<impl>> appliers_;
};

} // namespace caucus::storage
