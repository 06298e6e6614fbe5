// The client state that all components of a connection share.
#pragma once

#include "actors/connection/connection.hpp"
#include "actors/connection/read_throttle.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/fresh_seed.hpp"
#include "model/limits.hpp"
#include "net/connection/buffer_budget.hpp"

#include <random>

namespace caucus {

inline constexpr const char* buffer_quota_text
  = "this user's buffer quota is exhausted";

/// A client's identity, rate limits and socket.
struct client_context {
  [[nodiscard]] node_services& node() const noexcept {
    return *services->node_services;
  }

  /// The actor's monotonic time, in the form that rate limiters expect.
  [[nodiscard]] auto now() const {
    return self->clock().now().time_since_epoch();
  }

  [[nodiscard]] bool is_authenticated() const noexcept {
    return !user.value().empty();
  }

  /// Whether this is an API client: a service account, or any client with an
  /// API key. API clients never appear online.
  [[nodiscard]] bool is_api_client() const noexcept {
    return has_key || role == user_role::service;
  }

  /// Whether the client has a member key. Such a bot has the permissions and
  /// rate limits of a user.
  [[nodiscard]] bool is_bot() const noexcept {
    return has_key && role == user_role::member;
  }

  /// Whether this is a privileged API client. A backend has all permissions of
  /// its role, and no rate limit, only a limit on commands in flight.
  [[nodiscard]] bool is_backend() const noexcept {
    return is_api_client() && !is_bot();
  }

  /// Whether the client is an admin who must re-authenticate before using that
  /// role for a write.
  [[nodiscard]] bool is_admin_with_old_login() const {
    return role == user_role::admin && !has_key
           && !auth::is_recent_login(login_ms, token, node().now());
  }

  /// The API key that issued the user's token, or that set the password behind
  /// their login. Empty if there is none.
  [[nodiscard]] const user_id& key_behind_token() const noexcept {
    return login_ms != 0 ? password_key : token_created_by;
  }

  [[nodiscard]] bool is_node_overloaded() const {
    return node().status.overload.is_active(in_ms(now()));
  }

  /// Whether this connection may have commands of this total size in flight.
  [[nodiscard]] bool may_buffer(std::size_t bytes) const noexcept {
    return bytes < limits::buffer_unit_bytes || command_bytes.has_room();
  }

  /// Schedules a wake-up message (tick) at `due`, unless an earlier tick is
  /// already scheduled. Uses the relay actor's timer, which all connections of
  /// the I/O thread share.
  void arm_tick(mono_ms due);

  /// Schedules the connection's queued work to run soon. Command handlers need
  /// not call this: it is called whenever an internal request is added or a
  /// command finishes.
  void request_dispatch() {
    if (!std::exchange(will_dispatch, true))
      self->send(connection_actor{self}, caf::tick_atom_v);
  }

  /// Sends a response or a connection-level event to the client.
  void push(std::string text);

  /// All output passes through here, so none follows the credential's expiry.
  void write(const net::outgoing& frame);

  void close(net::close_code code);

  /// Closes the connection and returns true if its credential has expired. The
  /// socket's timer is not enough: a long poll has none, and the timer stands
  /// still while the machine is suspended.
  bool close_if_expired();

  /// Records `conv` as a recently used conversation.
  void note_recent(const conv_id& conv);

  /// Charges a new command to the user's and the connection's rate limits, and
  /// checks the daily write quota. Returns `errc::none` if all allow it.
  [[nodiscard]] frame::failure charge_command(const quota_cost& cost);

  /// Rejecting commands does not slow a client down, so rejected bytes count
  /// against the rate limit of its IP prefix.
  void charge_ip_prefix(std::size_t rejected_bytes);

  /// Charges a rate-limit cost in advance and returns 0. If the user is
  /// throttled, charges nothing and returns the milliseconds to wait.
  std::uint32_t prepay(std::size_t units);

  /// Charges the rate-limit cost of finished work. Returns how many
  /// milliseconds the user is now throttled for, or 0.
  std::uint32_t charge(std::size_t units);

  connection_actor::pointer self;
  std::shared_ptr<const connection_services> services;
  std::shared_ptr<net::frame_sink> out; // null after the socket has closed
  user_id user{};                       // empty before hello
  connection_id connection{};
  unix_ms expires_ms = 0; // of the token or API key
  token_facts token{};
  unix_ms login_ms = 0;            // from `auth::claims`
  std::optional<unix_ms> key_id{}; // from `auth::claims`
  user_id token_created_by{};      // from `auth::claims`
  user_id password_key{};          // from `find_password_key`
  /// The API keys that granted an API client or an admin its access. Empty
  /// for ordinary users.
  key_list provenance{};
  rate_bucket bucket{};      // the per-connection rate limit
  user_quotas::pass quota{}; // the per-user limits; empty before hello
  read_throttle throttle{};
  /// Memory used by commands in flight, and memory reserved for their
  /// responses.
  net::buffer_charge command_bytes{net::buffer_kind::command};
  net::buffer_charge page_bytes{net::buffer_kind::command};
  std::optional<mono_ms> tick_at{};
  std::minstd_rand rng{fresh_seed()};
  std::optional<user_rights> rights{};
  std::optional<user_rights> member_rights{}; // `rights` without the admin role
  /// Recently used conversations, tracked only for users without the `find`
  /// (user search) permission. Such users may look up only users who share a
  /// conversation with them, and a new conversation can reach the client before
  /// it appears in the user's stored conversation list.
  std::vector<conv_id> recent{};
  /// Accompanies the user's group messages, so that recipients need no
  /// `profile.get`. Absent if the user has no display name. Also absent from a
  /// profile change until the next token check.
  std::optional<frame::author_profile> author{};
  user_role role = user_role::member;
  presence_status status = presence_status::online; // as chosen by the user
  bool is_operator = false;   // never true for API clients
  bool has_key = false;       // authenticated with an API key
  bool will_dispatch = false; // a dispatch is running or scheduled
  bool closing = false;       // no further commands are started
};

} // namespace caucus
