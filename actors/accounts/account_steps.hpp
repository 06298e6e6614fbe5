// The steps that registrations, logins and their links are made of.
#pragma once

#include "actors/accounts/password_queue.hpp"
#include "actors/accounts/second_factor/gate.hpp"
#include "actors/services/retries.hpp"
#include "actors/services/services.hpp"
#include "auth/token.hpp"

namespace caucus {

/// An empty `text` means the standard sentence for `code`.
[[nodiscard]] inline net::account_answer
account_refusal(errc code, std::string_view text = {}) {
  net::account_answer result;
  result.error = code;
  result.text = text.empty() ? describe(code) : text;
  return result;
}

[[nodiscard]] inline net::account_answer account_success(const user_id& user) {
  net::account_answer result;
  result.user = user;
  return result;
}

using account_task = task<net::account_answer>;

/// Part of the accounts actor. Each request is retried while that may help.
class account_steps : actor_scoped {
public:
  account_steps(caf::scheduled_actor* self, services_ptr services,
                std::shared_ptr<const auth::token_authority> tokens,
                std::vector<hasher_actor> hashers)
    : self_(self), services_(std::move(services)), tokens_(std::move(tokens)),
      passwords_(self, services_, std::move(hashers)) {}

  [[nodiscard]] const node_services& services() const { return *services_; }
  [[nodiscard]] const auth::token_authority& tokens() const { return *tokens_; }
  [[nodiscard]] password_queue& passwords() { return passwords_; }

  template <class Message>
  task<answer_t<router_actor, Message>>
  ask_router(Message message, retry_kind kind = retry_kind::idempotent) {
    return ask_with_retries(self_, services_->actors.router, std::move(message),
                            retry_policy{mono_now(self_), kind});
  }

  /// Reads the user's password hash and token rule, or fails with
  /// errc::user_not_found.
  task<storage::credentials_row> require_credentials(const user_id& user);
  /// The same, but empty if there is no such user.
  task<std::optional<storage::credentials_row>> find_credentials(user_id user);
  task<user_row> read_user(user_id user);

  /// Fails if apply refuses the command.
  task<apply_result> commit(shard_id shard, const command& command,
                            retry_kind kind = retry_kind::idempotent);

  /// Returns false if somebody else has the name, or it is reserved.
  task<bool> create_account(create_user row);

  /// Commits a command that revokes tokens, and closes their sessions. It
  /// closes them even after errc::timeout, if the command is committed later.
  task<storage::credentials_row> revoke(user_id user, command change,
                                        retry_kind kind
                                        = retry_kind::idempotent);

  /// Closes the sessions whose tokens are invalid. The others read their role
  /// again.
  task<storage::credentials_row> check_sessions(user_id user);

  /// Makes a token, unless the second factor forbids it. It belongs to the
  /// login of the token `renewed`, or else to a new one.
  account_task issue_token(storage::credentials_row row,
                           second_factor_check check, net::caller from,
                           std::optional<auth::claims> renewed = {});

  /// Sends the event `profile`. Whoever claims an account may rename it.
  void announce_profile(const user_id& user);

  /// Changes `setting_setup`. errc::conflict: it has neither of the two values.
  task<admin_answer> change_setup(std::string_view before,
                                  std::string_view after);

private:
  task<> check_sessions_after_commit(user_id user);

  caf::scheduled_actor* self_;
  services_ptr services_;
  std::shared_ptr<const auth::token_authority> tokens_;
  password_queue passwords_;
};

} // namespace caucus
