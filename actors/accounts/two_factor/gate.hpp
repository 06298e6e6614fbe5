// The 2FA check that precedes issuing any token (decision 0123).
#pragma once

#include "actors/runtime/task.hpp"
#include "auth/token.hpp"
#include "net/http/account_requests.hpp"
#include "storage/format/records.hpp"

namespace caucus {

class account_steps;

/// How the user authenticated before submitting a one-time code.
enum class first_factor : std::uint8_t { password, reset_link, provider };

/// The result of a 2FA check. Only the factory functions below can create it,
/// and `account_steps::issue_token` requires it, so a new login method cannot
/// skip 2FA by accident.
class two_factor_check {
public:
  /// Passes if the account has no 2FA, or if `otp` is correct, which consumes
  /// the code. Verify the first factor (`shown`) beforehand; otherwise anyone
  /// could lock out the account by submitting wrong codes.
  static task<two_factor_check> of_code(account_steps& steps,
                                        storage::credentials_row credentials,
                                        std::string otp, first_factor shown);

  /// Passes if the token has not been revoked. Setting a 2FA secret revokes all
  /// tokens, so any valid token was issued after a 2FA check.
  [[nodiscard]] static two_factor_check
  of_token(const storage::credentials_row& credentials,
           const auth::claims& who);

  /// Passes if `otp` is a valid one-time code for `key`, the 2FA secret that
  /// the user is setting up.
  [[nodiscard]] static two_factor_check
  of_new_secret(const account_steps& steps, const user_id& user,
                std::string_view key, std::string_view otp);

  [[nodiscard]] bool has_passed() const {
    return response_.error == errc::none;
  }

  /// The error response, or a success response that has no token yet.
  [[nodiscard]] const net::account_response& response() const {
    return response_;
  }

  /// The encrypted TOTP secret that was checked. Empty if 2FA is not enabled.
  [[nodiscard]] const std::string& secret() const { return secret_; }

  /// The TOTP time step of the code that confirmed a new secret.
  [[nodiscard]] std::uint64_t step() const { return step_; }

  /// When the user entered the one-time code. Empty if the code came with this
  /// request, or if no code is required.
  [[nodiscard]] std::optional<unix_ms> passed_ms() const { return passed_ms_; }

  /// For SSO, where the provider may have checked all factors days ago.
  void set_passed_ms(std::optional<unix_ms> time) { passed_ms_ = time; }

private:
  explicit two_factor_check(net::account_response response,
                            std::string secret = {}, std::uint64_t step = 0)
    : response_(std::move(response)), secret_(std::move(secret)), step_(step) {}

  net::account_response response_;
  std::string secret_;
  std::uint64_t step_;
  std::optional<unix_ms> passed_ms_;
};

/// Whether the server settings make 2FA mandatory for this user.
task<bool> requires_two_factor(account_steps& steps,
                               storage::credentials_row credentials);

/// Whether 2FA is mandatory for the user but not yet enabled.
task<bool> lacks_two_factor(account_steps& steps,
                            storage::credentials_row credentials);

/// Returns success if a token may be issued: `check` has passed for the 2FA
/// secret in `credentials`, and no mandatory enrolment is outstanding.
task<net::account_response> pass_gate(account_steps& steps,
                                      storage::credentials_row credentials,
                                      two_factor_check check);

} // namespace caucus
