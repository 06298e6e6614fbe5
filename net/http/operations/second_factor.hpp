// How people set up a second factor, and how an operator takes one off.
#pragma once

#include "net/http/operations/accounts.hpp"

namespace caucus::http_ops {

// -- answers ------------------------------------------------------------------

struct second_factor_state : net::account_answer {
  void describe(auto& d) const {
    d.object("SecondFactor", "Whether a login needs a one-time code.");
    d.required("enabled", second_factor.is_enabled);
    d.required("available", second_factor.is_available,
               "False: the account has no password here.");
    d.required("required", second_factor.is_required,
               "The user cannot turn it off.");
    d.required("recovery_codes_left", second_factor.recovery_codes_left);
  }
};

struct totp_secret {
  std::string secret;
  std::string url;

  void describe(auto& d) const {
    d.object("TotpSecret", "What an authenticator app needs.");
    d.required("secret", secret, "In base32, for typing.");
    d.required("url", url, "The `otpauth:` address, for a QR code.");
  }
};

struct recovery_codes : net::account_answer {
  void describe(auto& d) const {
    d.object("RecoveryCodes", "Only this answer shows them.");
    d.required("recovery_codes", second_factor.recovery_codes,
               "Each works once, as `otp`.");
  }
};

struct enrollment : net::account_answer {
  void describe(auto& d) const {
    d.object("Enrollment", "A token, and the recovery codes.");
    d.include(login{*this});
    d.include(recovery_codes{*this});
  }
};

struct removed_second_factor : net::account_answer {
  void describe(auto& d) const {
    d.object("RemovedSecondFactor", "The user has no second factor now.");
    d.required("user", user);
    d.required("removed", second_factor.is_enabled, "False: there was none.");
  }
};

struct second_factor_user {
  user_id user;
  user_role role = user_role::member;
  bool is_enabled = false;

  void describe(auto& d) const {
    d.object("SecondFactorUser",
             "Whether a person has two-factor authentication.");
    d.required("user", user);
    d.required("role", role, api::server_role);
    d.required("enabled", is_enabled);
  }
};

struct second_factor_page {
  std::vector<second_factor_user> users;
  std::string next;

  void describe(auto& d) const {
    d.object("SecondFactorPage",
             "By id. A page may be empty and still have a `next`.");
    d.required("users", users, api::rows);
    d.optional("next", next, api::next);
  }
};

// -- operations ---------------------------------------------------------------

struct second_factor_info {
  static constexpr declaration declared{"second_factor.info", access::user,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = second_factor_state;

  void describe(auto& d) {
    d.about("Says whether the caller has a second factor.");
    d.route("GET", "/api/v1/second-factor", "secondFactor");
  }
};

struct second_factor_start {
  user_id user;

  static constexpr declaration declared{"second_factor.start", access::visitor,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = totp_secret;

  void describe(auto& d) {
    d.about("Makes a random secret for `second_factor.enable`.",
            "The node does not keep it.");
    d.route("POST", "/api/v1/second-factor/start", "startSecondFactor");
    d.required("user", user, "The name that the app shows.");
  }
};

/// Each change needs the same proof as a login.
template <net::second_factor_change::kind Action>
struct proven_change : net::second_factor_change {
  proven_change() { action = Action; }

  void describe(auto& d) {
    describe_credentials(d, *this);
    d.error(errc::conflict, "The account has changed in the meantime, or has "
                            "no second factor.");
  }
};

struct second_factor_enable
  : proven_change<net::second_factor_change::kind::enable> {
  static constexpr declaration declared{"second_factor.enable", access::visitor,
                                        effect::takes_away, price::login,
                                        logged::afterwards};
  using answer = enrollment;

  void describe(auto& d) {
    d.about("Turns the second factor on, revokes all tokens, and logs in.",
            "With `otp`, it replaces the one that the user has.");
    d.route("POST", "/api/v1/second-factor/enable", "enableSecondFactor");
    proven_change::describe(d);
    d.required("secret", secret, api::text(32, 32).matching("^[A-Z2-7]+$"),
               "From `second_factor.start`.");
    d.required("new_otp", new_otp, api::opaque(1, limits::otp_bytes_max),
               "The app's code for `secret`.");
  }
};

struct second_factor_disable
  : proven_change<net::second_factor_change::kind::disable> {
  static constexpr declaration declared{"second_factor.disable",
                                        access::visitor, effect::takes_away,
                                        price::login, logged::afterwards};
  using answer = account;

  void describe(auto& d) {
    d.about("Turns the second factor off.");
    d.route("POST", "/api/v1/second-factor/disable", "disableSecondFactor");
    proven_change::describe(d);
    d.error(errc::forbidden, "The server requires one of this user.");
  }
};

struct second_factor_renew
  : proven_change<net::second_factor_change::kind::renew> {
  static constexpr declaration declared{"second_factor.renew", access::visitor,
                                        effect::takes_away, price::login,
                                        logged::afterwards};
  using answer = recovery_codes;

  void describe(auto& d) {
    d.about("Replaces all recovery codes.");
    d.route("POST", "/api/v1/second-factor/renew", "renewRecoveryCodes");
    proven_change::describe(d);
  }
};

struct second_factor_list {
  user_id after;

  static constexpr declaration declared{"second_factor.list",
                                        access::admin_keys, effect::reads,
                                        price::request, logged::yes};
  using answer = second_factor_page;

  void describe(auto& d) {
    d.about("Lists who has two-factor authentication (2FA), and who does not.");
    d.route("GET", "/api/v1/admin/second-factors", "listSecondFactors");
    d.optional("after", after, after_user);
  }
};

struct second_factor_remove {
  user_id user;

  static constexpr declaration declared{"second_factor.remove",
                                        access::operators, effect::takes_away,
                                        price::request, logged::yes};
  using answer = removed_second_factor;

  void describe(auto& d) {
    d.about("Removes the second factor of an account, and revokes its tokens.");
    d.route("DELETE", "/api/v1/admin/users/{user}/second-factor",
            "removeSecondFactor");
    d.required("user", user);
    d.error(errc::user_not_found, "There is no such user.");
    d.error(errc::forbidden, "It is the caller's own account.");
  }

  void audit(audit_line& line) const { line.add("user", user.value()); }
};

} // namespace caucus::http_ops
