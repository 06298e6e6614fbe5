// Counts what each user or address uses of this node, and limits it. Reads no
// clock: time is an argument.
#pragma once

#include "model/quotas/byte_count.hpp"
#include "model/quotas/rate_bucket.hpp"
#include "model/time.hpp"
#include "support/synchronized.hpp"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <unordered_map>

namespace caucus::net {

/// The limits for each key of a table.
struct quota {
  /// Connections open at the same time. 0: no limit.
  std::uint32_t open_max = 0;
  /// New connections.
  rate opens{};
  /// Actions: commands of a user, or logins from an address.
  rate uses{};
};

/// Counts by key: a user or an address. It forgets a key that has no open
/// connection and whose rates have recovered, so memory grows only with active
/// keys. Once it has `limits::counted_max` keys, it does not count new ones.
///
/// Thread safe. Must outlive its passes.
template <class Key>
class quota_table {
  struct entry {
    std::uint32_t open = 0;
    rate_bucket opens;
    rate_bucket uses;
    byte_count bytes;
    std::atomic<std::uint32_t> in_flight{0};
  };

public:
  using time = rate_bucket::time;

  /// Counts one connection until destroyed. Empty: this one is not counted.
  class pass {
  public:
    pass() = default;

    explicit operator bool() const noexcept { return held_ != nullptr; }

    /// Like `quota_table::use`, but without a lookup of the key.
    std::uint32_t use(time now, std::uint32_t count = 1) noexcept {
      return held_ ? held_->uses.take(limits().uses, now, count) : 0;
    }

    /// Adds what a command cost beyond the `count` that `use` was given.
    void owe(time now, std::uint32_t count) noexcept {
      if (held_ && count > 0)
        held_->uses.owe(limits().uses, now, count);
    }

    /// Counts a command without an answer. False: the key has `max` of them.
    [[nodiscard]] bool begin_command(std::uint32_t max) noexcept {
      if (!held_
          || held_->in_flight.fetch_add(1, std::memory_order_relaxed) < max)
        return true;
      end_commands(1);
      return false;
    }

    /// Call it for all counted commands before the pass ends.
    void end_commands(std::uint32_t count) noexcept {
      if (held_)
        held_->in_flight.fetch_sub(count, std::memory_order_relaxed);
    }

    /// The bytes that this key has written. Null if it is not counted.
    [[nodiscard]] byte_count* bytes() noexcept {
      return held_ ? &held_->bytes : nullptr;
    }

  private:
    friend class quota_table;
    struct leaver {
      quota_table* table = nullptr;
      void operator()(entry* entry) const { table->leave(*entry); }
    };
    pass(entry& entry, quota_table* table) : held_(&entry, leaver{table}) {}

    [[nodiscard]] quota limits() const noexcept {
      return held_.get_deleter().table->limits_.get();
    }

    std::unique_ptr<entry, leaver> held_;
  };

  struct admission {
    pass held{};
    /// 0: admitted. Else refused: the client may retry after this time.
    std::uint32_t wait_ms = 0;
  };

  explicit quota_table(const quota& limits,
                       std::size_t counted_max = limits::counted_max)
    : limits_(limits), counted_max_(counted_max) {}

  /// Connections beyond a lower limit stay open.
  void set_limits(const quota& limits) { limits_.set(limits); }

  /// Counts one more connection of `key`, or refuses it. The rate holds only
  /// for a new one.
  admission enter(const Key& key, time now, bool is_new = true) {
    std::lock_guard guard{mutex_};
    auto* found = find(key, now);
    if (found == nullptr)
      return {};
    const auto allowed = limits_.get();
    if (allowed.open_max != 0 && found->open >= allowed.open_max)
      return {{}, static_cast<std::uint32_t>(in_ms(limits::crowded_wait))};
    if (const auto wait = is_new ? found->opens.take(allowed.opens, now) : 0;
        wait != 0)
      return {{}, wait};
    ++found->open;
    return {pass{*found, this}, 0};
  }

  /// Counts actions. Returns 0 if they may go on, else the ms to wait.
  std::uint32_t use(const Key& key, time now, std::uint32_t count = 1) {
    std::lock_guard guard{mutex_};
    auto* found = find(key, now);
    return found == nullptr ? 0
                            : found->uses.take(limits_.get().uses, now, count);
  }

  /// Adds what an action has cost beyond the one that `use` counts.
  void owe(const Key& key, time now, std::uint32_t count) {
    std::lock_guard guard{mutex_};
    if (auto* found = find(key, now))
      found->uses.owe(limits_.get().uses, now, count);
  }

  /// Calls `f` with the byte count of the key, if the key is counted.
  template <class F>
  void with_bytes(const Key& key, time now, F f) {
    std::lock_guard guard{mutex_};
    if (auto* found = find(key, now))
      f(found->bytes);
  }

  /// Lets all keys write again, until they reach a changed daily limit.
  void reopen_bytes() {
    std::lock_guard guard{mutex_};
    for (auto& [key, counts] : all_)
      counts.bytes.close({});
  }

  [[nodiscard]] std::size_t counted() const {
    std::lock_guard guard{mutex_};
    return all_.size();
  }

private:
  /// Finds or adds the entry. Null if the table is full.
  entry* find(const Key& key, time now) {
    if (const auto i = all_.find(key); i != all_.end())
      return &i->second;
    // A sweep costs O(entries), so it runs only after as many new keys.
    if (++newcomers_ > std::max(limits::counted_sweep_min, left_)) {
      std::erase_if(all_, [now](const auto& item) {
        const entry& x = item.second;
        return x.open == 0 && x.opens.is_full(now) && x.uses.is_full(now)
               && x.bytes.may_forget(now);
      });
      newcomers_ = 0;
      left_ = all_.size();
    }
    return all_.size() < counted_max_ ? &all_[key] : nullptr;
  }

  void leave(entry& entry) {
    std::lock_guard guard{mutex_};
    --entry.open;
  }

  synchronized<quota> limits_;
  const std::size_t counted_max_;
  mutable std::mutex mutex_;
  std::unordered_map<Key, entry> all_; // its entries never move
  std::size_t newcomers_ = 0;          // new keys since the last sweep
  std::size_t left_ = 0;               // entries that the last sweep kept
};

} // namespace caucus::net
