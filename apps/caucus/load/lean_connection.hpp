// A fast WebSocket client for load generators, with its own event loop. One
// recv() takes everything that has arrived, and frames are parsed in place.
#pragma once

#include "apps/caucus/load/frames.hpp"
#include "apps/caucus/load/tls_codec.hpp"
#include "apps/caucus/timer_queue.hpp"
#include "apps/caucus/ws_connection.hpp"
#include "support/file.hpp"

#include <sys/socket.h>

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace caucus::cli {

/// How to connect to a server. The defaults are for Caucus.
struct dialing {
  std::string path = "/ws";
  std::string subprotocol = "caucus.v1.json"; // empty: none
  /// The separator for commands batched into one message. With ",", they form a
  /// JSON array. If unset, each command is sent as a separate message.
  std::optional<std::string> separator = ",";
  bool binary = false;
};

class lean_connection;

/// What `loop::pace` does after a call of its task.
enum class pace_step : std::uint8_t { next, wait, end };

/// An event loop over epoll, with one thread. We do not use
/// Asio: the generator shares the machine with the node, and this loop needs
/// fewer system calls.
class loop {
public:
  using clock = timer_queue::clock;
  using paced_task = std::function<pace_step(clock::time_point due)>;

  /// Resolves the host name. Throws std::runtime_error if that fails.
  explicit loop(const cli::target& target, dialing how = {});

  /// Adds another node of the same cluster. Throws as the constructor does.
  void add_target(const cli::target& target);

  /// Starts a connection, choosing targets round-robin. `on_open` or
  /// `on_closed` is called later, never from this call. The owner must not
  /// destroy the connection from within any connection's callback.
  std::shared_ptr<lean_connection> open(connection_owner& owner);

  /// Calls `task` at the time `when`, or at once if that has passed.
  void at(clock::time_point when, std::function<void()> task) {
    timers_.at(when, std::move(task));
  }

  /// Calls `task` `rate` times per second, starting now, and passes the
  /// scheduled time. If `task` returns `wait`, the call is retried shortly.
  void pace(double rate, paced_task task);

  /// Handles events until `done` returns true or the deadline passes. Returns
  /// the last result of `done`.
  bool run_until(clock::time_point deadline, const std::function<bool()>& done);

private:
  friend class lean_connection;

  struct endpoint {
    std::string upgrade; // the HTTP upgrade request
    std::string host;
    std::shared_ptr<boost::asio::ssl::context> tls; // null: no TLS
    sockaddr_storage address{};
    socklen_t address_bytes = 0;
  };

  void pace_on(clock::time_point due, clock::duration step,
               const std::shared_ptr<paced_task>& task);
  void flush_all();
  void wait(clock::time_point until);

  dialing how_;
  std::vector<endpoint> endpoints_;
  std::size_t opened_ = 0;
  fd poll_;            // the epoll descriptor
  std::string buffer_; // target of every recv()
  std::vector<std::shared_ptr<lean_connection>> eager_; // have data to send
  timer_queue timers_;
};

/// One WebSocket. Use it only on the event loop's thread.
class lean_connection : public std::enable_shared_from_this<lean_connection> {
public:
  lean_connection(loop& on, connection_owner& owner)
    : loop_(on), owner_(owner) {}

  /// Queues one command. It may share a WebSocket frame with others (see
  /// `dialing::separator`).
  void send(std::string command);
  /// Closes the socket immediately, without a close frame or further callbacks.
  void cut();

private:
  friend class loop;

  void connect(const loop::endpoint& node);
  void on_events(std::uint32_t events);
  /// Sends queued commands until the socket would block.
  void flush();
  void read(bool to_the_end);
  void decrypt(std::string_view bytes);
  void take(std::string_view bytes);
  [[nodiscard]] std::string_view read_upgrade(std::string_view bytes);
  [[nodiscard]] std::string_view read_frames(std::string_view bytes);
  void on_frame(const ws_frame& frame);
  void on_close_frame(std::string_view payload);
  void gather();
  void want_flush();
  void end(const std::string& why);

  loop& loop_;
  connection_owner& owner_;
  fd socket_;
  std::vector<std::string> waiting_;
  std::optional<tls_codec> tls_;
  std::string leaving_; // frames, before encryption
  std::string wire_;    // bytes that the socket has not accepted yet
  std::string rest_;    // incomplete frame at the end of the last read
  std::string message_; // fragments of an incomplete message
  bool open_ = false;
  bool eager_ = false;
  bool ended_ = false;
};

} // namespace caucus::cli
