// What all parts of a connection know about their client.
#pragma once

#include "actors/connection/connection.hpp"
#include "actors/connection/read_throttle.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/fresh_seed.hpp"
#include "model/limits.hpp"
#include "net/session/buffer_budget.hpp"

#include <random>

namespace caucus {

inline constexpr const char* buffer_quota_text
  = "this user's buffer quota is exhausted";

/// Who the client is, what it may still use, and its socket.
struct client_context {
  [[nodiscard]] node_services& node() const noexcept {
    return *services->node_services;
  }

  /// The time of the actor's monotonic clock, as quotas take it.
  [[nodiscard]] auto now() const {
    return self->clock().now().time_since_epoch();
  }

  /// A program is a service, or any client with a service key. It has no rate
  /// limits, only the limit of commands in flight. Its sessions make nobody
  /// appear online.
  [[nodiscard]] bool is_program() const noexcept {
    return has_key || role == user_role::service;
  }

  /// Whether the client is an admin who must log in again to grant access.
  [[nodiscard]] bool is_admin_with_old_login() const {
    return role == user_role::admin && !has_key
           && !auth::is_recent_login(login_ms, token, node().now());
  }

  [[nodiscard]] bool is_node_overloaded() const {
    return node().status.overload.is_active(in_ms(now()));
  }

  /// Whether this connection may have commands of this total size in flight.
  [[nodiscard]] bool may_buffer(std::size_t bytes) const noexcept {
    return bytes < limits::buffer_unit_bytes || command_bytes.has_room();
  }

  /// Asks for a tick at `due`, unless an earlier one is coming. Uses the
  /// relay's timer, which all connections of the thread share.
  void arm_tick(mono_ms due);

  /// Ensures that the connection dispatches queued work soon. Adding a call and
  /// finishing a command do this, so handlers never have to.
  void request_dispatch() {
    if (!std::exchange(will_dispatch, true))
      self->send(connection_actor{self}, caf::tick_atom_v);
  }

  /// Sends an answer or an event of the session itself to the client.
  void push(std::string text);

  void close(net::close_code code);

  /// Adds `conv` to `recent`.
  void note_recent(const conv_id& conv);

  /// Charges work before it is done, and returns 0. If the user is in debt, it
  /// charges nothing and returns the milliseconds to wait.
  std::uint32_t prepay(std::size_t units);

  /// Charges work that was already done. Returns the milliseconds until the
  /// user may cause more; 0: now.
  std::uint32_t charge(std::size_t units);

  connection_actor::pointer self;
  std::shared_ptr<const connection_services> services;
  std::shared_ptr<net::frame_sink> out; // null: the socket is gone
  user_id user{};                       // empty before hello
  session_id session{};
  token_facts token{};
  unix_ms login_ms = 0;            // as in auth::claims
  std::optional<unix_ms> key_id{}; // the same
  user_id token_created_by{};      // the same
  /// The keys behind the rights of a service or an admin. Empty for members.
  key_list provenance{};
  rate_bucket bucket{};      // commands of this connection
  user_quotas::pass quota{}; // empty before hello
  read_throttle throttle{};
  /// The commands in flight, and the room that is reserved for their pages.
  net::buffer_charge command_bytes{net::buffer_kind::command};
  net::buffer_charge page_bytes{net::buffer_kind::command};
  std::optional<mono_ms> tick_at{};
  std::minstd_rand rng{fresh_seed()};
  std::optional<user_rights> rights{};
  /// Only without `find`: the conversations that were used last. The user's own
  /// list gets a new conversation a moment after the client has heard of it.
  std::vector<conv_id> recent{};
  user_role role = user_role::member;
  presence_status status = presence_status::online; // the user's, as chosen
  bool is_operator = false;                         // never true for a program
  bool has_key = false;       // its token is a service_key
  bool will_dispatch = false; // a dispatch is running or scheduled
  bool closing = false;       // nothing more is done for this client
};

} // namespace caucus
