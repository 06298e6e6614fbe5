// The boundary between the simulated cluster and its clients. Includes no CAF
// or product headers: clients see only what real clients see.
//
// Everything runs on one thread, and no callback runs inside the call that
// caused it. A seed replays only if `world::random` and `world::now` are the
// only sources of randomness and time, and nothing is ordered by address.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::simulator {

/// Simulated microseconds: a duration, or the time since the run began.
using micros = std::int64_t;
inline constexpr micros millisecond = 1000;
inline constexpr micros second = 1000 * millisecond;

/// SplitMix64. Unlike the standard distributions, it is the same everywhere.
class random_source {
public:
  explicit random_source(std::uint64_t seed) : state_(seed) {}

  std::uint64_t next() {
    auto x = state_ += 0x9e3779b97f4a7c15;
    x = (x ^ (x >> 30)) * 0xbf58476d1ce4e5b9;
    x = (x ^ (x >> 27)) * 0x94d049bb133111eb;
    return x ^ (x >> 31);
  }
  std::size_t below(std::size_t count) { return next() % count; }
  /// Includes both ends.
  std::int64_t between(std::int64_t low, std::int64_t high) {
    const auto count = static_cast<std::size_t>(high - low) + 1;
    return low + static_cast<std::int64_t>(below(count));
  }
  bool percent(std::size_t chance) { return below(100) < chance; }
  auto& pick(auto& items) { return items[below(items.size())]; }
  template <class T>
  T one_of(std::initializer_list<T> items) {
    return items.begin()[below(items.size())];
  }

private:
  std::uint64_t state_;
};

/// The close code of a connection that was refused, reset or lost.
inline constexpr int connection_lost = 1006;

struct socket_events {
  /// One JSON frame, never an array. `queued` is when the server put it into
  /// the write queue, which for a slow reader is long before it arrives.
  std::function<void(std::string_view frame, micros queued)> on_frame;
  /// The last callback. Never follows `client_socket::close`.
  std::function<void(int code)> on_closed;
};

/// A WebSocket, usable at once. A paused node keeps it open and silent.
class client_socket {
public:
  virtual ~client_socket() = default;
  virtual void send(std::string frame) = 0;
  /// Stops all callbacks. Frames that were sent may still reach the server.
  virtual void close() = 0;
};

struct http_request {
  std::string method;
  std::string target;  // path and query
  std::string token{}; // sent as a bearer token
  std::string body{};  // JSON
};

struct http_response {
  int status = 0; // 0: no response, so the outcome is unknown
  std::string body{};
};

/// A request that a node has sent to a push service or a webhook.
struct outbound_request {
  std::size_t node;
  std::string url;
  std::vector<std::string> headers; // "Name: value"
  std::string body;
  micros sent; // when the node passed it to its HTTP client
};

enum class fault_kind {
  crash,
  pause,
  slow_disk,
  delay,
  partition,
  clock_skew,  // by up to a few seconds
  wrong_clock, // by up to minutes
  move,        // of replicas or leaders
  disconnect,
  slow_reader,
  flood, // of other users' events
};

struct fault {
  static constexpr micros ongoing = INT64_MAX;

  fault_kind kind;
  std::vector<std::size_t> nodes; // for a network fault, both ends of each link
  micros begin;
  micros end = ongoing;

  [[nodiscard]] bool is_of_clock() const {
    return kind == fault_kind::clock_skew || kind == fault_kind::wrong_clock;
  }
};

/// The cluster, as its clients see it. Nodes are numbered from 0.
class world {
public:
  virtual ~world() = default;

  [[nodiscard]] virtual micros now() const = 0;
  /// The true Unix time. The clocks of nodes may be skewed.
  [[nodiscard]] virtual std::int64_t unix_time_ms() const = 0;
  virtual random_source& random() = 0;
  virtual void after(micros delay, std::function<void()> action) = 0;

  [[nodiscard]] virtual std::size_t node_count() const = 0;
  /// `name` labels the connection's frames in the trace.
  virtual std::shared_ptr<client_socket>
  connect(std::size_t node, std::string name, socket_events events) = 0;
  /// Sends an HTTP request. Calls `done` exactly once.
  virtual void http(std::size_t node, http_request request,
                    std::function<void(http_response)> done)
    = 0;
  /// A token like that of `caucus admin`, valid for the whole run.
  [[nodiscard]] virtual std::string admin_token() const = 0;
  /// Whether this user's shard is among the few that faults aim at. Users and
  /// conversations work in every shard.
  [[nodiscard]] virtual bool is_in_busy_shard(std::string_view user) const = 0;

  /// Every fault so far, for guarantees that have exceptions.
  [[nodiscard]] virtual const std::vector<fault>& faults() const = 0;
  virtual void trace(std::string_view line) = 0;
  /// Ends the run, and reports its seed.
  [[noreturn]] virtual void fail(std::string_view reason) = 0;
};

/// The clients and the model. A run calls these methods in this order.
class workload {
public:
  virtual ~workload() = default;

  /// Cluster settings, as on the command line: {"registration", "open"}.
  virtual std::map<std::string, std::string> choose_settings() = 0;
  /// The cluster is ready. Creates accounts, and calls `done`. No fault occurs
  /// before that.
  virtual void set_up(std::function<void()> done) = 0;
  /// Faults begin, and last for `duration`.
  virtual void start(micros duration) = 0;
  /// A fault has just begun. Commands at this moment find the most bugs.
  virtual void react_to(const fault& begun) = 0;
  /// All faults have ended, and all nodes run. Stops generating commands.
  virtual void stop() = 0;
  /// Polled four times a second after `stop`. Names what has not converged, or
  /// returns an empty string. The run fails if that takes five minutes.
  virtual std::string find_unconverged() = 0;
  /// A single fault has just begun in an idle cluster. Sends commands for up to
  /// a second. `stop` and `find_unconverged` follow again.
  virtual void race_with_fault() = 0;
  /// Runs commands without faults. `find_unconverged` follows a last time.
  virtual void probe() = 0;
  /// Closes all connections, so that the cluster becomes idle.
  virtual void finish() = 0;

  /// Acts as the push service. May be called at any time.
  virtual http_response serve(const outbound_request& request) = 0;
  [[nodiscard]] virtual std::size_t acknowledged_writes() const = 0;
};

/// Until `set_up`, the workload may use only `random` and `node_count`.
std::unique_ptr<workload> make_workload(world& cluster);

} // namespace caucus::simulator
