// Whether a client still waits for its answer.
#pragma once

#include <atomic>
#include <memory>

namespace caucus {

/// Travels with expensive work, which is skipped once the client has left.
/// Copies share one state. Never crosses a link: other nodes assume that the
/// client still waits.
class cancel_token {
public:
  using never_encoded = void; // for support/codec.hpp

  /// A client that never leaves: `leave` does nothing.
  cancel_token() = default;

  /// The client waits until somebody calls `leave`.
  [[nodiscard]] static cancel_token of_client() {
    cancel_token result;
    result.gone_ = std::make_shared<std::atomic<bool>>(false);
    return result;
  }

  explicit operator bool() const noexcept { return gone_ != nullptr; }

  /// The client is gone. Thread safe.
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
