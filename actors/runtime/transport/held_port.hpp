// Reserves the cluster's port until the gate opens.
#pragma once

#include <cstdint>
#include <string>

namespace caucus {

/// Keeps a port reserved while nobody listens on it. No other process can bind
/// it, and whoever connects is refused at once, as on a free port. A node
/// reserves its cluster port before it asks to join, because a node that cannot
/// open its port must not become a member.
///
/// Held from `take` until the gate is open. Used by the main thread only.
class held_port {
public:
  held_port() = default;
  ~held_port() { release(); }
  held_port(const held_port&) = delete;
  held_port& operator=(const held_port&) = delete;

  /// Reserves the port. Returns an error text for people, or an empty string.
  /// Port 0 means any free port, so there is nothing to reserve.
  [[nodiscard]] std::string take(const std::string& host, std::uint16_t port);

  /// Lets the gate bind the port while this socket still holds it.
  void share() noexcept;

  /// Closes the socket. The port stays in use if the gate has opened it.
  void release() noexcept;

private:
  int socket_ = -1; // -1: no socket
};

} // namespace caucus
