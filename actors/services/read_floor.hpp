// Decides whether a history may be read from this node's own tables
// (docs/internals/decisions/0013-reads-from-followers.md).
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <array>
#include <atomic>

namespace caucus {

/// Makes sure that no session gets a history older than what it already knows.
/// Compares two log positions of each shard: the newest entry that this node's
/// clients may have seen, and the newest one in its own tables. Links send the
/// first position with each batch, so it covers what clients have heard through
/// other nodes. Ignores invalid shards. Thread safe and lock-free.
class read_floor {
public:
  /// Changes when this node's replica of the shard ends.
  using life = std::uint32_t;

  /// Another node may have told our clients about entries up to here. Call this
  /// before its messages are delivered.
  void heard(log_position position) noexcept {
    if (auto* shard = find(position.shard))
      raise(shard->heard, position.index.value());
  }

  /// Our tables may soon show entries up to `index`, so clients may see them.
  void showing(shard_id id, log_index index) noexcept {
    if (auto* shard = find(id)) {
      raise(shard->committed, index.value());
      raise(shard->shown, index.value());
    }
  }

  /// Our replica knows that entries up to `index` are committed. Call this
  /// before it tells others.
  void committed(shard_id id, log_index index) noexcept {
    if (auto* shard = find(id))
      raise(shard->committed, index.value());
  }

  /// Whether others know of committed entries that our replica has not heard
  /// of. Then another node leads the shard. A leader is the first to know.
  [[nodiscard]] bool lacks(shard_id id) const noexcept {
    const auto* shard = find(id);
    return shard != nullptr && shard->heard.load() > shard->committed.load();
  }

  /// Our tables now have entries up to `index`, and may answer.
  void applied(shard_id id, log_index index) noexcept {
    if (auto* shard = find(id))
      shard->applied.store(index.value(), std::memory_order_release);
  }

  /// The replica ends. Call this before its tables are deleted.
  void gone(shard_id id) noexcept {
    auto* shard = find(id);
    if (shard == nullptr)
      return;
    shard->lives.fetch_add(1);
    shard->committed.store(0);
    shard->applied.store(0);
    raise(shard->heard, shard->shown.load());
  }

  /// The newest entry that anyone may have heard of through this node.
  [[nodiscard]] log_index known(shard_id id) const noexcept {
    const auto* shard = find(id);
    return shard == nullptr
             ? log_index{}
             : log_index{std::max(shard->heard.load(), shard->shown.load())};
  }

  /// Our tables have at least the entries up to here.
  [[nodiscard]] log_index readable(shard_id id) const noexcept {
    const auto* shard = find(id);
    return log_index{shard == nullptr ? 0 : shard->applied.load()};
  }

  /// Empty if our tables cannot answer now. Otherwise a value for `intact`.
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

  /// Whether the tables are still those of the same replica as at `admit`. If
  /// not, discard what was read.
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
    number applied{0}; // 0: no replica that may answer
    std::atomic<life> lives{0};
  };

  static void raise(number& floor, std::uint64_t value) noexcept {
    auto now = floor.load();
    while (now < value && !floor.compare_exchange_weak(now, value)) {
      // The exchange has failed, and has put the new value into `now`.
    }
  }

  // The control group has no histories.
  row* find(shard_id id) noexcept {
    return id.value() < limits::shard_count ? &rows_[id.value()] : nullptr;
  }
  [[nodiscard]] const row* find(shard_id id) const noexcept {
    return id.value() < limits::shard_count ? &rows_[id.value()] : nullptr;
  }

  std::array<row, limits::shard_count> rows_;
};

/// The log positions that one link has told its peer.
class told_positions {
public:
  /// The positions that have changed since the last call.
  [[nodiscard]] std::vector<log_position> take(const read_floor& from) {
    std::vector<log_position> changed;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      if (const auto now = from.known(shard_id{i}); now > told_[i])
        changed.push_back({shard_id{i}, told_[i] = now});
    return changed;
  }

  /// The peer may have forgotten all: the next `take` returns everything.
  void clear() noexcept { told_.fill({}); }

private:
  std::array<log_index, limits::shard_count> told_{};
};

/// Counts the histories requested on this node, by who has answered them.
struct read_counts {
  std::atomic<std::uint64_t> here{0};
  std::atomic<std::uint64_t> passed{0}; // to the leader
};

} // namespace caucus
