// The second factor's check before a token is issued (decision 0123).
#pragma once

#include "actors/runtime/task.hpp"
#include "auth/token.hpp"
#include "net/http/account_requests.hpp"
#include "storage/format/records.hpp"

namespace caucus {

class account_steps;

/// What the sender of a code has shown already.
enum class first_factor : std::uint8_t { password, reset_link, provider };

/// Says whether a user has passed the second factor. Only these functions make
/// one, and `account_steps::issue_token` needs one. So a new way to a token
/// cannot forget the check.
class second_factor_check {
public:
  /// Passes if the account has no second factor, or `otp` is right. The code is
  /// then used up. Call it only after `shown` was found to be right, or
  /// strangers could pause the account.
  static task<second_factor_check> of_code(account_steps& steps,
                                           storage::credentials_row credentials,
                                           std::string otp, first_factor shown);

  /// Passes if `credentials` allows the token: a new secret revokes all tokens,
  /// so a valid one was issued after a one-time code.
  [[nodiscard]] static second_factor_check
  of_token(const storage::credentials_row& credentials,
           const auth::claims& who);

  /// Passes if `otp` is a code of the secret `key` that the user is setting up.
  [[nodiscard]] static second_factor_check
  of_new_secret(const account_steps& steps, const user_id& user,
                std::string_view key, std::string_view otp);

  [[nodiscard]] bool has_passed() const { return answer_.error == errc::none; }

  /// The refusal, or a success without a token.
  [[nodiscard]] const net::account_answer& answer() const { return answer_; }

  /// The encrypted secret that the check was about. Empty: there is none.
  [[nodiscard]] const std::string& secret() const { return secret_; }

  /// The time step of the code that has confirmed a new secret.
  [[nodiscard]] std::uint64_t step() const { return step_; }

  /// When the user gave the code. Empty: just now, or no code is needed.
  [[nodiscard]] std::optional<unix_ms> passed_ms() const { return passed_ms_; }

private:
  explicit second_factor_check(net::account_answer answer,
                               std::string secret = {}, std::uint64_t step = 0)
    : answer_(std::move(answer)), secret_(std::move(secret)), step_(step) {}

  net::account_answer answer_;
  std::string secret_;
  std::uint64_t step_;
  std::optional<unix_ms> passed_ms_;
};

/// Whether the setting requires a second factor of this user.
task<bool> requires_second_factor(account_steps& steps,
                                  storage::credentials_row credentials);

/// Whether the user needs a second factor and has none.
task<bool> lacks_second_factor(account_steps& steps,
                               storage::credentials_row credentials);

/// Answers with a success if the account, as it is in `credentials`, may get a
/// token.
task<net::account_answer> pass_gate(account_steps& steps,
                                    storage::credentials_row credentials,
                                    second_factor_check check);

} // namespace caucus
