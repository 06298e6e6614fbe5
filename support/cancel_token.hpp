// Cancellation of work whose client has disconnected.
#pragma once

#include <atomic>
#include <memory>

namespace caucus {

/// Passed along with expensive work, so that the work can be skipped if the
/// client disconnects. Copies share their state. Tokens are not sent between
/// nodes, so remote work is never cancelled.
class cancel_token {
public:
  using never_encoded = void; // for support/codec.hpp

  /// Creates a token that can never be cancelled.
  cancel_token() = default;

  /// Creates a token that is cancelled by calling `leave` when the client
  /// disconnects.
  [[nodiscard]] static cancel_token of_client() {
    cancel_token result;
    result.gone_ = std::make_shared<std::atomic<bool>>(false);
    return result;
  }

  explicit operator bool() const noexcept { return gone_ != nullptr; }

  /// Marks the client as disconnected. Thread safe.
  void leave() const noexcept {
    if (gone_)
      gone_->store(true, std::memory_order_relaxed);
  }

  [[nodiscard]] bool has_left() const noexcept {
    return gone_ && gone_->load(std::memory_order_relaxed);
  }

private:
  std::shared_ptr<std::atomic<bool>> gone_;
};

} // namespace caucus
