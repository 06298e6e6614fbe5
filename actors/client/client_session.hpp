// Finds out who a client is, and ends its session when its token is no longer
// valid.
#pragma once

#include "actors/client/client_calls.hpp"

namespace caucus {

/// The part of a connection that begins, renews and ends the session.
///
/// This node checks the token's signature, and the user's shard checks whether
/// the token was revoked. Commands that arrive in the meantime wait. The
/// session ends when its token is revoked, or when the token expires and the
/// client has not sent a newer one.
class client_session : public client_calls {
protected:
  client_session(connection_actor::pointer self,
                 std::shared_ptr<const connection_services> services,
                 std::shared_ptr<net::frame_sink> out);

  ~client_session() override;

  /// Runs one command of the client, or refuses it.
  virtual void run(frame::command command) = 0;

  /// Checks the token, and begins the session if it is valid.
  void on_hello(command_ref ref, const frame::hello& hello);

  /// Replaces the session's token by a newer one of the same user.
  void on_renew(command_ref ref, const frame::token_renew& request);

  /// Closes the connection if its token was revoked. Otherwise checks that an
  /// admin or a service still has its role.
  void on_revoke(const revoke_sessions& revocation);

  /// Asks the user's shard again for the token's validity and the user's role.
  /// Call it when the shard has a new leader: this node may have missed a
  /// revocation.
  void recheck_token();

  /// While a `hello` is being checked, queues any other command, or refuses it
  /// if the queue is full. Returns false if the caller must run `command`.
  bool hold_behind_hello(frame::command& command);

  void close(net::close_code code);

  /// Charges work before it is done, and returns 0. If the user is in debt, it
  /// charges nothing and returns the milliseconds to wait.
  std::uint32_t prepay(std::size_t units);

  /// Charges work that was already done. Returns the milliseconds until the
  /// user may cause more; 0: now.
  std::uint32_t charge(std::size_t units);

  /// A program is a service, or any client with a service key. It has no rate
  /// limits, only the limit of commands in flight. Its sessions make nobody
  /// appear online.
  [[nodiscard]] bool is_program() const noexcept {
    return has_key_ || role_ == user_role::service;
  }

  rate_bucket bucket_;      // commands of this connection
  user_quotas::pass quota_; // empty before hello
  presence_status status_ = presence_status::online; // the user's, as chosen

private:
  struct pending_hello;

  void check_hello(caf::message question);
  void learn_user_row(const frame::reply& reply);
  bool admit_user();
  void run_all(std::vector<frame::command>& commands);
  bool store_first_status();
  void begin_session();
  void on_hello_check_failed(errc why);
  void create_external_user();
  void turn_away(command_ref ref, errc why);
  void resume(const frame::since_list& since);
  std::uint32_t set_expiry(unix_ms expires_ms);

  bool has_key_ = false; // its token is a service_key
  token_facts token_;
  std::unique_ptr<pending_hello> hello_; // set: a hello is being checked
  std::unique_ptr<token_facts> renewal_; // a newer token that is being checked
};

} // namespace caucus
