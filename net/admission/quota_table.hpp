// Tracks and limits this node's resource usage per user or IP address. The
// caller passes in the current time.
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

/// The limits for each user or IP address in a `quota_table`.
struct quota {
  /// Maximum number of concurrent connections. 0 means unlimited.
  std::uint32_t open_max = 0;
  /// Rate limit for new connections.
  rate opens{};
  /// Rate limit for actions, such as a user's commands or an IP address's login
  /// attempts.
  rate uses{};
};

/// Usage counters keyed by user or IP address. A key is evicted when it has no
/// open connection and its token buckets are full, so memory grows only with
/// active keys. Beyond `limits::counted_max` keys, new keys are neither tracked
/// nor limited. Thread safe. Must outlive every `pass` that it returns.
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

  /// RAII handle that counts one open connection. Empty if the table was too
  /// full to track the user or IP address.
  class pass {
  public:
    pass() = default;

    explicit operator bool() const noexcept { return held_ != nullptr; }

    /// Charges the rate limit like `quota_table::use`, but without a table
    /// lookup.
    std::uint32_t use(time now, std::uint32_t count = 1) noexcept {
      return held_ ? held_->uses.take(limits().uses, now, count) : 0;
    }

    /// Charges additional rate-limit cost for a command that `use` has already
    /// admitted.
    void owe(time now, std::uint32_t count) noexcept {
      if (held_ && count > 0)
        held_->uses.owe(limits().uses, now, count);
    }

    /// Counts an in-flight command. Returns false if the user or IP address
    /// already has `max` commands in flight.
    [[nodiscard]] bool begin_command(std::uint32_t max) noexcept {
      if (!held_
          || held_->in_flight.fetch_add(1, std::memory_order_relaxed) < max)
        return true;
      end_commands(1);
      return false;
    }

    /// Must balance every successful `begin_command` before destruction.
    void end_commands(std::uint32_t count) noexcept {
      if (held_)
        held_->in_flight.fetch_sub(count, std::memory_order_relaxed);
    }

    /// The counter of bytes written by this user or IP address. Null if the
    /// table was too full to track it.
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
    /// 0 if admitted. Otherwise the time after which the client may retry.
    std::uint32_t wait_ms = 0;
  };

  explicit quota_table(const quota& limits,
                       std::size_t counted_max = limits::counted_max)
    : limits_(limits), counted_max_(counted_max) {}

  /// Lowering a limit does not close existing connections.
  void set_limits(const quota& limits) { limits_.set(limits); }

  /// Admits or rejects a connection for `key`. The connection rate limit
  /// applies only if `is_new`.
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

  /// Charges `count` actions to the rate limit. Returns 0 if they are allowed,
  /// otherwise the retry delay in milliseconds.
  std::uint32_t use(const Key& key, time now, std::uint32_t count = 1) {
    std::lock_guard guard{mutex_};
    auto* found = find(key, now);
    return found == nullptr ? 0
                            : found->uses.take(limits_.get().uses, now, count);
  }

  /// Charges additional rate-limit cost for an action after the fact.
  void owe(const Key& key, time now, std::uint32_t count) {
    std::lock_guard guard{mutex_};
    if (auto* found = find(key, now))
      found->uses.owe(limits_.get().uses, now, count);
  }

  /// Calls `f` with the counter of bytes written by `key`, unless the table is
  /// too full to track that key.
  template <class F>
  void with_bytes(const Key& key, time now, F f) {
    std::lock_guard guard{mutex_};
    if (auto* found = find(key, now))
      f(found->bytes);
  }

  /// Unblocks writes for all tracked users or IP addresses, so that a changed
  /// daily byte quota takes effect.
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
    // Eviction scans all entries. To amortise the cost, run it only after as
    // many new keys as there were entries left by the previous scan.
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
  std::unordered_map<Key, entry> all_; // entries have stable addresses
  std::size_t newcomers_ = 0;          // new keys since the last eviction
  std::size_t left_ = 0;               // size after the last eviction
};

} // namespace caucus::net
