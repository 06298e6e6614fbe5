// Limits the number of unauthenticated connections on the cluster port.
#pragma once

#include <sys/socket.h>

#include <algorithm>
#include <cstddef>
#include <mutex>
#include <vector>

namespace caucus {

/// Sockets with an unfinished TLS handshake. At the limit, the oldest is
/// closed. This evicts idle clients, because a real node finishes its handshake
/// long before it becomes the oldest. Thread safe.
class pending_handshakes {
public:
  /// `max` must be at least 1.
  explicit pending_handshakes(std::size_t max) : max_(max) {}

  /// Records a newly accepted socket. Call `done` for it before you close it.
  void add(int socket) {
    std::lock_guard lock{mutex_};
    if (sockets_.size() >= max_) {
      // Evict the oldest pending handshake. The socket's owner then sees EOF
      // and closes it.
      ::shutdown(sockets_.front(), SHUT_RDWR);
      sockets_.erase(sockets_.begin());
    }
    sockets_.push_back(socket);
  }

  /// Call when the peer has authenticated, or before closing the socket.
  void done(int socket) {
    std::lock_guard lock{mutex_};
    std::erase(sockets_, socket);
  }

  [[nodiscard]] std::size_t size() const {
    std::lock_guard lock{mutex_};
    return sockets_.size();
  }

private:
  const std::size_t max_;
  mutable std::mutex mutex_;
  std::vector<int> sockets_; // the oldest first
};

} // namespace caucus
