// The users of a load run, and their sessions, which speak the protocol.
#pragma once

#include "apps/caucus/load/lean_session.hpp"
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

/// Registers the users `<prefix>-<n>` over HTTP and logs them in. Existing
/// users only log in. Sends four requests at a time, because each costs the
/// node an argon2id hash. Blocks for at most `time_max`. Throws
/// std::runtime_error with a text for the user.
[[nodiscard]] std::vector<account> make_accounts(const cli::target& target,
                                                 const std::string& prefix,
                                                 std::size_t count,
                                                 std::chrono::seconds time_max);

class crowd;

/// One session of a user. Use it only on the loop's thread. Cannot be moved.
class client final : public session_owner {
public:
  using answer = std::function<void(const frame_item&)>;

  /// `number` identifies the client in the crowd. `who` must outlive it.
  client(crowd& all, std::size_t number, const account& who)
    : number(number), crowd_(all), who_(who) {}

  /// Cuts an older socket, and connects.
  void open(loop& on);
  /// Closes the socket at once, and drops the requests that wait for an answer:
  /// their callbacks are never called.
  void cut();

  /// Sends `{"op":OP,"rid":...FIELDS}` and calls `then` with the answer. FIELDS
  /// begins with a comma, or is empty. Holds the request back while the session
  /// has as many in flight as the protocol allows, as real clients do.
  void ask(std::string_view op, std::string_view fields, answer then);
  /// Sends a command that asks for no answer.
  void tell(std::string_view op, std::string_view fields);

  [[nodiscard]] std::size_t unanswered() const { return asked_.size(); }

  const std::size_t number;

private:
  /// The requests that count against one of the node's limits.
  struct request_queue {
    std::size_t in_flight_max;
    std::size_t in_flight = 0;
    std::list<std::string> held{}; // allocates nothing for an idle session
  };
  struct request {
    request_queue* queue;
    answer then;
  };

  void send_held(request_queue& queue);
  void on_open() override;
  void on_frame(std::string_view frame) override;
  void on_closed(const closing& how) override;

  crowd& crowd_;
  const account& who_;
  std::shared_ptr<lean_session> session_;
  std::map<std::uint64_t, request> asked_;
  request_queue pages_{limits::pages_in_flight_max};
  // Pages count against both limits, so the others leave room for them.
  request_queue others_{limits::in_flight_max - limits::pages_in_flight_max};
  std::uint64_t next_rid_ = 1;
};

/// All sessions of a load run. Destroy it before the loop that it uses.
class crowd {
public:
  crowd() = default;
  crowd(const crowd&) = delete;
  crowd& operator=(const crowd&) = delete;

  /// Adds a session for each entry of `user_of_session`, but does not open it.
  /// `accounts` must outlive this object.
  void add(const std::vector<account>& accounts,
           const std::vector<std::size_t>& user_of_session);

  /// Opens all sessions, `at_once` at a time, and closes older ones. Calls
  /// `on_ready` for each session whose `hello` the node has answered. Throws
  /// std::runtime_error with a text for the user if a session fails or the
  /// deadline passes.
  void open(loop& on, std::size_t at_once, loop::clock::time_point deadline,
            const std::function<void()>& on_ready);

  [[nodiscard]] std::size_t size() const noexcept { return clients_.size(); }
  [[nodiscard]] client& operator[](std::size_t i) { return *clients_[i]; }
  /// How many sessions have closed.
  [[nodiscard]] std::size_t lost() const noexcept { return lost_; }
  /// How many frames the sessions have received.
  [[nodiscard]] std::uint64_t frames() const noexcept { return frames_; }
  /// Why the first session closed. Empty if none did.
  [[nodiscard]] const std::string& failure() const noexcept { return failure_; }

  /// Called with each event that a session receives.
  std::function<void(const client&, const frame_item&)> on_event;
  /// If set, it says `hello` on each new socket. Then do not use `open`.
  std::function<void(const client&)> greet;
  /// If set, it takes over a session that has closed, and `lost` does not count
  /// it.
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
