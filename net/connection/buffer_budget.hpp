// The node's memory budget for bytes that it buffers for clients, with a quota
// for each user or IP prefix (docs/reference/limits.md#memory).
#pragma once

#include "model/limits/memory.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

namespace caucus::net {

class buffer_account;
using buffer_account_ptr = std::shared_ptr<buffer_account>;

enum class buffer_kind : std::uint8_t {
  /// Input and output of a connection. Closing the connection frees it.
  socket,
  /// In-flight commands, and the memory reserved for their responses.
  command,
};

struct buffer_usage {
  std::atomic<std::size_t> total{0};
  std::atomic<std::size_t> sockets{0}; // the part with `buffer_kind::socket`
};

/// All sizes are in bytes. Thread safe. Create it with `std::make_shared`.
class buffer_budget : public std::enable_shared_from_this<buffer_budget> {
public:
  explicit buffer_budget(std::size_t size = SIZE_MAX) : size_(size) {}

  /// Finds or creates the reference-counted record of one user's or IP prefix's
  /// buffer usage.
  [[nodiscard]] buffer_account_ptr account_of(const std::string& name);

  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  [[nodiscard]] std::size_t used() const noexcept { return usage_.total; }

  /// True if socket buffers use so much memory, despite throttling, that
  /// connections must be closed.
  [[nodiscard]] bool needs_eviction() const noexcept {
    return usage_.sockets > size_ / 100 * limits::buffer_eviction_percent;
  }

private:
  friend class buffer_account;

  const std::size_t size_;
  buffer_usage usage_;
  std::atomic<std::size_t> accounts_with_socket_bytes_{0};
  std::mutex mutex_; // guards `accounts_`
  std::unordered_map<std::string, std::weak_ptr<buffer_account>> accounts_;
};

/// The buffer usage of one user or IP prefix across all its connections. Thread
/// safe.
class buffer_account {
public:
  buffer_account(std::shared_ptr<buffer_budget> budget, std::string name)
    : budget_(std::move(budget)), name_(std::move(name)) {}
  ~buffer_account();

  /// Whether this user or IP prefix is within its quota, which `share` defines
  /// as a fraction of the free buffer memory.
  [[nodiscard]] bool has_room(fair_share share) const noexcept;

  /// Only users or IP prefixes with at least the average buffer usage lose
  /// connections, so an I/O thread never evicts a light user in place of
  /// another thread's heavy one.
  [[nodiscard]] bool should_be_evicted() const noexcept;

  [[nodiscard]] std::size_t socket_bytes() const noexcept {
    return usage_.sockets;
  }

private:
  friend class buffer_charge;

  void replace(buffer_kind kind, std::size_t before, std::size_t after);

  const std::shared_ptr<buffer_budget> budget_;
  const std::string name_;
  buffer_usage usage_;
};

/// Counts buffered bytes against a user's or IP prefix's `buffer_account` until
/// destroyed. Without an account, no limit applies. Not thread safe.
class buffer_charge {
public:
  explicit buffer_charge(buffer_kind kind) : kind_(kind) {}
  buffer_charge(const buffer_charge&) = delete;
  buffer_charge& operator=(const buffer_charge&) = delete;
  ~buffer_charge() { set(0); }

  /// Sets the number of counted bytes, rounded down to a multiple of
  /// `limits::buffer_unit_bytes`.
  void set(std::size_t bytes) {
    bytes -= bytes % limits::buffer_unit_bytes;
    if (account_ && bytes != bytes_)
      account_->replace(kind_, bytes_, bytes);
    bytes_ = bytes;
  }

  void move_to(buffer_account_ptr account) {
    const auto bytes = bytes_;
    set(0);
    account_ = std::move(account);
    set(bytes);
  }

  [[nodiscard]] bool has_room(fair_share share
                              = limits::buffer_share) const noexcept {
    return !account_ || account_->has_room(share);
  }

  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }
  [[nodiscard]] const buffer_account_ptr& account() const noexcept {
    return account_;
  }

private:
  buffer_account_ptr account_;
  std::size_t bytes_ = 0;
  buffer_kind kind_;
};

} // namespace caucus::net
