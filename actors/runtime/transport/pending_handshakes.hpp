// Limits how many sockets strangers can occupy on the cluster's port.
#pragma once

#include <sys/socket.h>

#include <algorithm>
#include <cstddef>
#include <mutex>
#include <vector>

namespace caucus {

/// Sockets whose peer has not finished its handshake. If there are too many,
/// the oldest is closed: a real node finishes its handshake long before that,
/// and a peer that says nothing does not. Thread safe.
class pending_handshakes {
public:
  /// For at most `max` sockets, 1 or more.
  explicit pending_handshakes(std::size_t max) : max_(max) {}

  /// A socket was accepted. Call `done` for it before you close it.
  void add(int socket) {
    std::lock_guard lock{mutex_};
    if (sockets_.size() >= max_) {
      // The socket's owner then reads the end of the stream, and closes it.
      ::shutdown(sockets_.front(), SHUT_RDWR);
      sockets_.erase(sockets_.begin());
    }
    sockets_.push_back(socket);
  }

  /// The peer has proved to be a member, or the socket will be closed now.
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
