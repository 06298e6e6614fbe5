// Finds out who a client is, and ends its session when its token is no longer
// valid.
#pragma once

#include "actors/connection/client_calls.hpp"

namespace caucus {

/// The part of a connection that begins, renews and ends the session.
///
/// This node checks the token's signature, and the user's shard checks whether
/// the token was revoked. Commands that arrive in the meantime wait. The
/// session ends when its token is revoked, or when the token expires and the
/// client has not sent a newer one.
class client_session {
public:
  client_session(client_context& client, client_commands& commands,
                 client_calls& calls);
  ~client_session();

  /// Checks the token, and begins the session if it is valid.
  void on_hello(command_ref ref, const frame::hello& hello);

  /// Replaces the session's token by a newer one of the same user.
  void on_renew(command_ref ref, const frame::token_renew& request);

  /// Closes the connection if its token was revoked. Otherwise reads the
  /// user's role and rights again.
  void on_revoke(const revoke_sessions& revocation);

  /// Asks the user's shard again for the token's validity and the user's role.
  /// Call it when the shard has a new leader: this node may have missed a
  /// revocation.
  void recheck_token();

  /// Reads the rights again if the setting `deny` has changed.
  void follow_settings();

  /// Whether the rights may have changed. No command may start in the meantime.
  [[nodiscard]] bool awaits_rights() const noexcept { return awaits_rights_; }

  /// While a `hello` is being checked, queues any other command, or refuses it
  /// if the queue is full. Returns false if the caller must run `command`.
  bool hold_behind_hello(frame::command& command, std::size_t bytes);

  /// The size of the commands that wait for `hello`.
  [[nodiscard]] std::size_t held_bytes() const noexcept;

  /// The commands that were queued behind a `hello` that now has its answer.
  [[nodiscard]] std::vector<frame::command> take_released() {
    return std::exchange(released_, {});
  }

private:
  void close_if_key_ended();
  struct pending_hello;

  [[nodiscard]] bool wants_events() const;
  void renew_key(command_ref ref, auth::claims key);
  [[nodiscard]] caf::message make_token_check(const user_id& user) const;
  void subscribe(expect_session request, void (client_session::*next)());
  void follow_groups(const frame::reply* reply);
  void check_first_token();
  void check_hello(caf::message question);
  void learn_user_row(const frame::reply& reply);
  bool admit_user();
  bool store_first_status();
  void begin_session();
  frame::hello_ok make_welcome(const pending_hello& hello);
  void on_hello_check_failed(errc why, std::string text = {});
  void create_external_user();
  void turn_away(command_ref ref, errc why, std::string text = {});
  std::uint32_t set_expiry(unix_ms expires_ms);

  client_context& client_;
  client_commands& commands_;
  client_calls& calls_;
  std::vector<frame::command> released_;
  std::unique_ptr<pending_hello> hello_; // set: a hello is being checked
  std::unique_ptr<token_facts> renewal_; // a newer token that is being checked
  std::uint32_t rechecks_ = 0; // only the answer to the newest one counts
  bool awaits_rights_ = false;
  std::optional<right_set> denied_; // the setting when the rights were read
};

} // namespace caucus
