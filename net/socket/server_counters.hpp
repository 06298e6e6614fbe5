// Counters of the client port, for /metrics and `caucus load`.
#pragma once

#include <atomic>
#include <cstdint>

namespace caucus::net {

/// A counter that one thread increments and any thread reads.
class counter {
public:
  void add(std::uint64_t amount = 1) noexcept {
    // There is only one writer, so no atomic read-modify-write is needed.
    value_.store(value_.load(std::memory_order_relaxed) + amount,
                 std::memory_order_relaxed);
  }
  [[nodiscard]] std::uint64_t get() const noexcept {
    return value_.load(std::memory_order_relaxed);
  }

private:
  std::atomic<std::uint64_t> value_{0};
};

/// The message, frame and byte counters cover only WebSocket traffic.
template <class Number>
struct server_numbers {
  Number accepted{};       // TCP connections
  Number rejected{};       // beyond connections_max, or `accept` failed
  Number limited{};        // rejections by per-IP limits
  Number tls_handshakes{}; // successful TLS handshakes
  Number tls_failed{};     // TLS handshakes that failed or took too long
  Number http_requests{};
  Number upgrades{};    // WebSocket connections opened
  Number messages_in{}; // messages from clients
  Number bytes_in{};    // payload bytes received
  Number frames_out{};  // frames sent, counted before coalescing
  Number bytes_out{};   // payload bytes sent
  Number writes{};      // batched socket writes
  Number degraded{};    // times a slow client's write queue filled up
  Number dropped{};     // ephemeral frames dropped for slow clients
  Number evicted{};     // connections closed at the buffer or connection limit
};

/// The counts of one I/O thread.
using server_counters = server_numbers<counter>;

/// Sums over all I/O threads.
struct server_counts : server_numbers<std::uint64_t> {
  std::uint64_t open = 0; // currently open connections
  std::uint64_t buffered_bytes = 0;
  std::uint64_t buffered_bytes_max = 0;

  server_counts& operator+=(const server_counters& more) noexcept {
    accepted += more.accepted.get();
    rejected += more.rejected.get();
    limited += more.limited.get();
    tls_handshakes += more.tls_handshakes.get();
    tls_failed += more.tls_failed.get();
    http_requests += more.http_requests.get();
    upgrades += more.upgrades.get();
    messages_in += more.messages_in.get();
    bytes_in += more.bytes_in.get();
    frames_out += more.frames_out.get();
    bytes_out += more.bytes_out.get();
    writes += more.writes.get();
    degraded += more.degraded.get();
    dropped += more.dropped.get();
    evicted += more.evicted.get();
    return *this;
  }
};

} // namespace caucus::net
