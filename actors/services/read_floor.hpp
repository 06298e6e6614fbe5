// Decides whether message history may be read from the local replica
// (docs/internals/decisions/0013-follower-reads.md).
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <array>
#include <atomic>

namespace caucus {

/// Ensures monotonic reads: a client never receives history older than what it
/// has already seen. For each shard, compares the highest Raft log index that
/// local clients may have seen with the local applied index. Cluster links
/// attach the former to each batch, so it also covers events from other nodes.
/// Ignores invalid shard ids. Thread safe and lock-free.
class read_floor {
public:
  /// A generation number that changes when the local replica is deleted.
  using life = std::uint32_t;

  /// Records that a peer's messages may reveal Raft log entries up to
  /// `position` to local clients. Call before delivering those messages.
  void heard(log_position position) noexcept {
    if (auto* shard = find(position.shard))
      raise(shard->heard, position.index.value());
  }

  /// Records that Raft log entries up to `index` are about to become visible
  /// locally.
  void showing(shard_id id, log_index index) noexcept {
    if (auto* shard = find(id)) {
      raise(shard->committed, index.value());
      raise(shard->shown, index.value());
    }
  }

  /// Records the local replica's commit index. Call before sending it to peers.
  void committed(shard_id id, log_index index) noexcept {
    if (auto* shard = find(id))
      raise(shard->committed, index.value());
  }

  /// Whether a peer has reported a higher commit index than the local
  /// replica's. If so, another node is the leader, because a leader sees
  /// commits first.
  [[nodiscard]] bool lacks(shard_id id) const noexcept {
    const auto* shard = find(id);
    return shard != nullptr && shard->heard.load() > shard->committed.load();
  }

  /// Records the local applied index, and enables local reads.
  void applied(shard_id id, log_index index) noexcept {
    if (auto* shard = find(id))
      shard->applied.store(index.value(), std::memory_order_release);
  }

  /// Disables local reads. Call before deleting the replica's tables.
  void gone(shard_id id) noexcept {
    auto* shard = find(id);
    if (shard == nullptr)
      return;
    shard->lives.fetch_add(1);
    shard->committed.store(0);
    shard->applied.store(0);
    raise(shard->heard, shard->shown.load());
  }

  /// The highest Raft log index whose effects this node may have revealed to a
  /// client or peer.
  [[nodiscard]] log_index known(shard_id id) const noexcept {
    const auto* shard = find(id);
    return shard == nullptr
             ? log_index{}
             : log_index{std::max(shard->heard.load(), shard->shown.load())};
  }

  /// A lower bound on the local applied index.
  [[nodiscard]] log_index readable(shard_id id) const noexcept {
    const auto* shard = find(id);
    return log_index{shard == nullptr ? 0 : shard->applied.load()};
  }

  /// Returns nullopt if the local replica is missing or too stale to read.
  /// Otherwise returns a generation to pass to `intact` after the read.
  [[nodiscard]] std::optional<life> admit(shard_id id) const noexcept {
    const auto* shard = find(id);
    if (shard == nullptr)
      return std::nullopt;
    const auto now = shard->lives.load();
    const auto applied = shard->applied.load();
    if (applied == 0 || applied < shard->heard.load())
      return std::nullopt;
    return now;
  }

  /// Returns false if the local replica was deleted after `admit` returned
  /// `since`. In that case, discard the result of the read.
  [[nodiscard]] bool intact(shard_id id, life since) const noexcept {
    const auto* shard = find(id);
    return shard != nullptr && shard->lives.load() == since;
  }

private:
  using number = std::atomic<std::uint64_t>;
  struct row {
    number heard{0};
    number shown{0};
    number committed{0};
    number applied{0}; // 0: no readable local replica
    std::atomic<life> lives{0};
  };

  static void raise(number& floor, std::uint64_t value) noexcept {
    auto now = floor.load();
    while (now < value && !floor.compare_exchange_weak(now, value)) {
      // Retry. The failed compare-exchange has loaded the current value into
      // `now`.
    }
  }

  // Returns null for the metadata Raft group, which has no message history.
  row* find(shard_id id) noexcept {
    return id.value() < limits::shard_count ? &rows_[id.value()] : nullptr;
  }
  [[nodiscard]] const row* find(shard_id id) const noexcept {
    return id.value() < limits::shard_count ? &rows_[id.value()] : nullptr;
  }

  std::array<row, limits::shard_count> rows_;
};

/// The Raft log positions that a cluster link has already sent to its peer.
class sent_positions {
public:
  /// Returns the Raft log positions that have changed since the last call.
  [[nodiscard]] std::vector<log_position> take(const read_floor& from) {
    std::vector<log_position> changed;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      if (const auto now = from.known(shard_id{i}); now > told_[i])
        changed.push_back({shard_id{i}, told_[i] = now});
    return changed;
  }

  /// Call when the cluster link breaks. The next `take` returns all Raft log
  /// positions again.
  void clear() noexcept { told_.fill({}); }

private:
  std::array<log_index, limits::shard_count> told_{};
};

/// Counts this node's history requests by where they were served.
struct read_counts {
  std::atomic<std::uint64_t> here{0};
  std::atomic<std::uint64_t> passed{0}; // forwarded to the leader
};

} // namespace caucus
