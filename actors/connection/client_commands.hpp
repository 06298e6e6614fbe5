// The commands of a client that have no answer yet, and their answers.
#pragma once

#include "actors/connection/client_context.hpp"
#include "actors/connection/command_order.hpp"
#include "actors/connection/rights.hpp"

#include <forward_list>

namespace caucus {

/// The command that a call or an answer belongs to. Default: none, because the
/// node asks by itself.
struct command_ref {
  /// The id that the client gave the command. Empty: it wants no answer.
  std::optional<std::uint64_t> rid{};
  std::uint64_t ticket = 0; // in `command_order`; 0: it was never added
  bool is_page = false;     // the answer may have hundreds of kilobytes
  command_stats::row* stats = nullptr; // counts the answer
  std::chrono::nanoseconds since{};    // its arrival, as `client_context::now`
};

/// A command that was paid for, and waits for its turn.
struct waiting_command {
  frame::command command;
  person by;
  std::chrono::nanoseconds since{}; // as in `command_ref`
  /// Set if the user whom a service names cannot be acted for.
  frame::failure refusal{errc::none, {}};
  /// Not 0: this is no command, but the look-up of the user of that one.
  std::uint64_t looks_up_for = 0;
};

/// Counts a client's commands from their arrival to their answer. It starts
/// none: the connection takes those whose turn has come from `order()`.
class client_commands {
public:
  explicit client_commands(client_context& client) : client_(client) {}
  client_commands(const client_commands&) = delete;
  client_commands& operator=(const client_commands&) = delete;
  ~client_commands() { client_.quota.end_commands(in_flight_); }

  /// For the answer to a command that has just arrived, and does not queue.
  [[nodiscard]] command_ref make_ref(const frame::command& command) const;

  /// Counts a command as in flight, or returns false if there are too many.
  /// The caller then adds it to `order()`.
  [[nodiscard]] bool admit(const frame::op& op);

  [[nodiscard]] command_order<waiting_command>& order() noexcept {
    return order_;
  }

  /// Writes a line to the audit log. The outcome follows when the command ends.
  /// `as`: the user on whose behalf it runs, or empty.
  void audit(command_ref ref, const frame::op& op, const user_id& as);

  /// These three write the answer to the client, and end the command: call
  /// exactly one of them. `fail` and `pass_error` add the standard text if the
  /// error has none.
  void answer(command_ref ref, const frame::reply& reply);
  void fail(command_ref ref, frame::failure why);
  void pass_error(command_ref ref, const caf::error& why);

  /// Charges what only an answer has shown. Commands that wait for their turn
  /// have paid too little, if they are like this one: a debt stops them too.
  void pay(std::size_t units);

  /// The time until which no command may start.
  [[nodiscard]] mono_ms throttled_until() const noexcept {
    return throttled_until_;
  }

private:
  [[nodiscard]] bool is_due_to_overload(const frame::failure& why) const;
  void end_command(command_ref ref, errc code, std::size_t answer_bytes);

  client_context& client_;
  command_order<waiting_command> order_;
  /// By ticket. A list costs an idle connection only one pointer.
  std::forward_list<std::pair<std::uint64_t, audited_request>> audited_;
  mono_ms throttled_until_ = 0;
  std::uint16_t in_flight_ = 0; // `order_` without the look-ups
  std::uint16_t pages_ = 0;     // among them
};

} // namespace caucus
