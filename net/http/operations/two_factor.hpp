// Operations for two-factor authentication (2FA), for users and operators.
#pragma once

#include "net/http/operations/accounts.hpp"

namespace caucus::http_ops {

// -- responses ----------------------------------------------------------------

struct two_factor_state : net::account_response {
  void describe(auto& d) const {
    d.object("SecondFactor",
             "The account's two-factor authentication (2FA) status.");
    d.required("enabled", two_factor.is_enabled);
    d.required("available", two_factor.is_available,
               "False if the account has no password on this server, and "
               "therefore cannot use 2FA.");
    d.required("required", two_factor.is_required,
               "True if the server requires 2FA for this user, who therefore "
               "cannot disable it.");
    d.required("recovery_codes_left", two_factor.recovery_codes_left);
  }
};

struct totp_secret {
  std::string secret;
  std::string url;

  void describe(auto& d) const {
    d.object("TotpSecret",
             "The TOTP secret for setting up an authenticator app.");
    d.required("secret", secret,
               "The base32-encoded secret, for manual entry.");
    d.required("url", url, "The `otpauth:` URL, to display as a QR code.");
  }
};

struct recovery_codes : net::account_response {
  void describe(auto& d) const {
    d.object("RecoveryCodes",
             "New recovery codes. They are returned only in this response.");
    d.required("recovery_codes", two_factor.recovery_codes,
               "Single-use recovery codes, which are accepted as `otp`.");
  }
};

struct enrollment : net::account_response {
  void describe(auto& d) const {
    d.object(
      "Enrollment",
      "The result of enabling 2FA: a new access token and the recovery codes.");
    d.include(login{*this});
    d.include(recovery_codes{*this});
  }
};

struct removed_two_factor : net::account_response {
  void describe(auto& d) const {
    d.object("RemovedSecondFactor", "The result of removing a user's 2FA.");
    d.required("user", user);
    d.required("removed", two_factor.is_enabled,
               "False if the user did not have 2FA enabled.");
  }
};

struct two_factor_user {
  user_id user;
  user_role role = user_role::member;
  bool is_enabled = false;

  void describe(auto& d) const {
    d.object("SecondFactorUser", "A user's 2FA status.");
    d.required("user", user);
    d.required("role", role, api::server_role);
    d.required("enabled", is_enabled);
  }
};

struct two_factor_page {
  std::vector<two_factor_user> users;
  std::string next;

  void describe(auto& d) const {
    d.object("SecondFactorPage",
             "A page of users with their 2FA status, sorted by id. An empty "
             "page may still have a `next` cursor.");
    d.required("users", users, api::rows);
    d.optional("next", next, api::next);
  }
};

// -- operations ---------------------------------------------------------------

struct two_factor_info {
  static constexpr declaration declared{"second_factor.info", access::user,
                                        effect::reads, rate_class::request,
                                        logged::no};
  using response = two_factor_state;

  void describe(auto& d) {
    d.about("Retrieves the caller's two-factor authentication (2FA) status.");
    d.route("GET", "/api/v1/second-factor", "secondFactor");
  }
};

struct two_factor_start {
  user_id user;

  static constexpr declaration declared{"second_factor.start", access::visitor,
                                        effect::reads, rate_class::request,
                                        logged::no};
  using response = totp_secret;

  void describe(auto& d) {
    d.about("Generates a random TOTP secret for `second_factor.enable`.",
            "This request does not store the secret.");
    d.route("POST", "/api/v1/second-factor/start", "startSecondFactor");
    d.required("user", user,
               "The account name to display in the authenticator app.");
  }
};

/// Every 2FA change requires the same credentials as a login.
template <net::two_factor_change::kind Action>
struct authenticated_change : net::two_factor_change {
  authenticated_change() { action = Action; }

  void describe(auto& d) {
    describe_credentials(d, *this);
    d.error(
      errc::conflict,
      "The account was modified concurrently, or does not have 2FA enabled.");
  }
};

struct two_factor_enable
  : authenticated_change<net::two_factor_change::kind::enable> {
  static constexpr declaration declared{"second_factor.enable", access::visitor,
                                        effect::takes_away, rate_class::login,
                                        logged::afterwards};
  using response = enrollment;

  void describe(auto& d) {
    d.about("Enables 2FA, revokes all tokens, and logs the user in.",
            "If 2FA is already enabled, pass `otp` to replace the current "
            "authenticator.");
    d.route("POST", "/api/v1/second-factor/enable", "enableSecondFactor");
    authenticated_change::describe(d);
    d.required("secret", secret, api::text(32, 32).matching("^[A-Z2-7]+$"),
               "The TOTP secret returned by `second_factor.start`.");
    d.required(
      "new_otp", new_otp, api::opaque(1, limits::otp_bytes_max),
      "The authenticator app's current code for `secret`. An incorrect code "
      "fails with `bad_otp` and the reason `bad_new_otp`.");
  }
};

struct two_factor_disable
  : authenticated_change<net::two_factor_change::kind::disable> {
  static constexpr declaration declared{"second_factor.disable",
                                        access::visitor, effect::takes_away,
                                        rate_class::login, logged::afterwards};
  using response = account;

  void describe(auto& d) {
    d.about("Disables 2FA.");
    d.route("POST", "/api/v1/second-factor/disable", "disableSecondFactor");
    authenticated_change::describe(d);
    d.error(errc::forbidden, "The server requires 2FA for this user.");
  }
};

struct two_factor_renew
  : authenticated_change<net::two_factor_change::kind::renew> {
  static constexpr declaration declared{"second_factor.renew", access::visitor,
                                        effect::takes_away, rate_class::login,
                                        logged::afterwards};
  using response = recovery_codes;

  void describe(auto& d) {
    d.about("Replaces all recovery codes.");
    d.route("POST", "/api/v1/second-factor/renew", "renewRecoveryCodes");
    authenticated_change::describe(d);
  }
};

struct two_factor_list {
  user_id after;

  static constexpr declaration declared{"second_factor.list",
                                        access::admin_keys, effect::reads,
                                        rate_class::request, logged::yes};
  using response = two_factor_page;

  void describe(auto& d) {
    d.about("Lists users with their two-factor authentication (2FA) status.");
    d.route("GET", "/api/v1/admin/second-factors", "listSecondFactors");
    d.optional("after", after, after_user);
  }
};

struct two_factor_remove {
  user_id user;

  static constexpr declaration declared{"second_factor.remove",
                                        access::operators, effect::takes_away,
                                        rate_class::request, logged::grant};
  using response = removed_two_factor;

  void describe(auto& d) {
    d.about("Removes 2FA from a user's account and revokes the user's tokens.");
    d.route("DELETE", "/api/v1/admin/users/{user}/second-factor",
            "removeSecondFactor");
    d.required("user", user);
    d.error(errc::user_not_found, "The user does not exist.");
    d.error(errc::forbidden,
            "The caller tried to remove 2FA from their own account.");
  }

  void audit(audit_line& line) const { line.add("user", user.value()); }
};

} // namespace caucus::http_ops
