// The accounts and protocol clients of a load test.
#pragma once

#include "apps/caucus/load/lean_connection.hpp"
#include "model/limits.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli {

struct account {
  std::string user;
  std::string token;
};

/// Registers the users `<prefix>-<n>` over HTTP, unless they exist, and logs
/// them in. Sends only four requests at a time, because each costs the node an
/// Argon2id hash. Blocks for at most `time_max`. Throws std::runtime_error.
[[nodiscard]] std::vector<account> make_accounts(const cli::target& target,
                                                 const std::string& prefix,
                                                 std::size_t count,
                                                 std::chrono::seconds time_max);

class client_pool;

/// One user connection. Use it only on the event loop's thread. Not movable.
class client final : public connection_owner {
public:
  using response_handler = std::function<void(const frame_item&)>;

  /// `number` is the client's index in `all`. `who` must outlive the client.
  client(client_pool& all, std::size_t number, const account& who)
    : number(number), client_pool_(all), who_(who) {}

  /// Closes any previous socket, and connects.
  void open(loop& on);
  /// Closes the socket immediately. The callbacks of pending requests are never
  /// called.
  void cut();

  /// Sends `{"op":OP,"rid":...FIELDS}` and calls `then` with the response.
  /// FIELDS is empty or begins with a comma. Like a real client, queues the
  /// request while the connection is at its in-flight limit.
  void ask(std::string_view op, std::string_view fields, response_handler then);
  /// Sends a command that expects no response.
  void tell(std::string_view op, std::string_view fields);

  [[nodiscard]] std::size_t pending() const { return asked_.size(); }

  const std::size_t number;

private:
  /// The requests that count against one of the node's in-flight request
  /// limits.
  struct request_queue {
    std::size_t in_flight_max;
    std::size_t in_flight = 0;
    std::list<std::string> held{}; // allocates nothing while empty
  };
  struct request {
    request_queue* queue;
    response_handler then;
  };

  void send_held(request_queue& queue);
  void on_open() override;
  void on_frame(std::string_view frame) override;
  void on_closed(const closing& how) override;

  client_pool& client_pool_;
  const account& who_;
  std::shared_ptr<lean_connection> connection_;
  std::map<std::uint64_t, request> asked_;
  request_queue pages_{limits::pages_in_flight_max};
  // Paginated requests also count against the overall in-flight limit, so other
  // requests get only the remaining slots.
  request_queue others_{limits::in_flight_max - limits::pages_in_flight_max};
  std::uint64_t next_rid_ = 1;
};

/// All connections of a load test. Destroy it before the event loop that it
/// uses.
class client_pool {
public:
  client_pool() = default;
  client_pool(const client_pool&) = delete;
  client_pool& operator=(const client_pool&) = delete;

  /// Adds an unopened connection for each entry of `user_of_connection`.
  /// `accounts` must outlive this object.
  void add(const std::vector<account>& accounts,
           const std::vector<std::size_t>& user_of_connection);

  /// Opens or reopens all connections, `at_once` at a time. Calls `on_ready`
  /// after each successful `hello`. Throws std::runtime_error if a connection
  /// fails or the deadline passes.
  void open(loop& on, std::size_t at_once, loop::clock::time_point deadline,
            const std::function<void()>& on_ready);

  [[nodiscard]] std::size_t size() const noexcept { return clients_.size(); }
  [[nodiscard]] client& operator[](std::size_t i) { return *clients_[i]; }
  /// How many connections have closed.
  [[nodiscard]] std::size_t lost() const noexcept { return lost_; }
  /// Total number of frames received.
  [[nodiscard]] std::uint64_t frames() const noexcept { return frames_; }
  /// Why the first lost connection closed. Empty if none was lost.
  [[nodiscard]] const std::string& failure() const noexcept { return failure_; }

  /// Called for each event that a connection receives.
  std::function<void(const client&, const frame_item&)> on_event;
  /// If set, authenticates each new socket instead of the default `hello`
  /// command. Do not combine with `open`.
  std::function<void(const client&)> greet;
  /// If set, handles closed connections, which then do not count as `lost`.
  std::function<void(const client&)> reconnect;

private:
  friend class client;
  void lose(const std::string& why);

  std::vector<std::unique_ptr<client>> clients_;
  std::function<void()> on_ready_;
  std::size_t lost_ = 0;
  std::uint64_t frames_ = 0;
  std::string failure_;
};

} // namespace caucus::cli
