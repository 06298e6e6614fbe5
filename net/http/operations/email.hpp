// Operations on email addresses, and operations that send email.
#pragma once

#include "model/contract/rows.hpp"
#include "net/http/operations/accounts.hpp"

namespace caucus::http_ops {

// -- responses ----------------------------------------------------------------

struct own_email : net::account_response {
  void describe(auto& d) const {
    d.object("Email", "The caller's email address, if any.");
    d.required("user", user);
    d.include(email);
    d.optional("email_pending", is_email_pending,
               "True if the address is kept only so that its confirmation link "
               "can be requested again. It cannot receive digests.");
  }
};

struct accepted : net::account_response {
  void describe(auto& d) const { d.object("Accepted", "An empty object."); }
};

struct invited_user {
  user_id user;
  std::string name{};
  std::string email{};
  std::string link{};
  std::string error{};

  void describe(auto& d) const {
    d.object("InvitedUser", "An account that nobody has claimed.");
    d.required("user", user);
    d.required("name", name, api::display_name);
    d.optional("email", email, api::email);
    d.optional("link", link,
               "The activation link. Omitted if it was sent by email.");
    d.optional("error", error, "Why the link was not sent by email.");
  }
};

struct activation_page {
  std::vector<invited_user> users{};
  std::string next{};
  std::uint32_t skipped = 0;

  void describe(auto& d) const {
    d.object("ActivationPage",
             "One page of invited users, which may be empty.");
    d.required("users", users);
    d.optional("next", next, after_user, "Pass it as `after` to continue.");
    d.optional("skipped", skipped,
               "The number of accounts that were omitted because an earlier "
               "run has emailed them a link that still works.");
  }
};

// -- operations ---------------------------------------------------------------

void describe_language(auto& d, std::string& language) {
  d.optional("language", language, api::text(0, limits::language_bytes_max),
             "The language of the emails, such as `de`. An unknown language "
             "selects English.");
}

void describe_address(auto& d, std::optional<std::string>& address) {
  d.required("address", address, api::email);
  d.check(valid_email(address.value_or("")),
          "`address` is not a valid email address");
}

void describe_sending(auto& d) {
  d.error(errc::refused,
          "The SMTP server is unreachable, or rejected the email.");
  d.error(errc::timeout, "The SMTP server has not accepted the email yet. The "
                         "email stays queued, so do not repeat the request.");
}

struct email_info : net::email_request {
  static constexpr declaration declared{
    "email.info", access::user, effect::reads, rate_class::request, logged::no};
  using response = own_email;

  void describe(auto& d) {
    d.about("Retrieves the caller's email address.");
    d.route("GET", "/api/v1/email", "email");
  }
};

struct email_set : net::email_request {
  email_set() { action = kind::set; }

  static constexpr declaration declared{"email.set", access::user,
                                        effect::signals, rate_class::login,
                                        logged::afterwards};
  using response = own_email;

  void describe(auto& d) {
    d.about("Changes the caller's email address, or turns digests on or off.",
            "A new address receives a link, and is stored only after "
            "`email.confirm`.");
    d.route("POST", "/api/v1/email", "setEmail");
    d.optional("address", address, api::email,
               "The new address. An empty string removes the address.");
    d.optional("digests", wants_digests,
               "Whether to receive email about missed messages.");
    describe_language(d, language);
    d.check(!address || address->empty() || valid_email(*address),
            "`address` is not a valid email address");
    d.error(errc::forbidden, "The server sends no email, or `address` needs a "
                             "login within the last 5 minutes.");
    d.error(errc::rate_limited, "Too many emails were requested.");
    describe_sending(d);
  }

  void audit(audit_line& line) const {
    line.add("email", !address           ? ""
                      : address->empty() ? "removed"
                                         : "requested");
  }
};

struct email_confirm : net::email_request {
  email_confirm() { action = kind::confirm; }

  static constexpr declaration declared{"email.confirm", access::user,
                                        effect::signals, rate_class::login,
                                        logged::afterwards};
  using response = own_email;

  void describe(auto& d) {
    d.about("Confirms an email address, and makes it the caller's address.",
            "The code of an invitation needs a login within the last 5 "
            "minutes, and never replaces a confirmed address.");
    d.route("POST", "/api/v1/email/confirm", "confirmEmail");
    describe_address(d, address);
    d.required("code", code, typed_text,
               "The `email_code` of the link in the email.");
    describe_language(d, language);
    d.error(
      errc::forbidden,
      "The link was used, has ended or expired, or is for another account.");
  }
};

struct email_unsubscribe : net::email_request {
  email_unsubscribe() { action = kind::unsubscribe; }

  static constexpr declaration declared{"email.unsubscribe", access::anybody,
                                        effect::takes_away, rate_class::request,
                                        logged::no};
  static constexpr bool ignores_body = true;
  using response = accepted;

  void describe(auto& d) {
    d.about("Turns off a user's digests (RFC 8058).",
            "The request body is ignored.");
    d.route("POST", "/api/v1/email/unsubscribe/{code}", "unsubscribe");
    d.required("code", code, typed_text);
    d.error(errc::forbidden, "The link has expired.");
  }
};

struct password_forgot : net::email_request {
  password_forgot() { action = kind::forgot_password; }

  static constexpr declaration declared{"password.forgot", access::visitor,
                                        effect::signals, rate_class::login,
                                        logged::afterwards};
  using response = accepted;

  void describe(auto& d) {
    d.about("Sends a password reset link to a user's confirmed email address.",
            "The response is the same whether or not an email is sent. "
            "Operators and users without a password get none.");
    d.route("POST", "/api/v1/resets", "forgotPassword");
    d.required("user", user, typed_text);
    describe_language(d, language);
    d.error(errc::forbidden, "The server sends no email.");
    d.error(errc::rate_limited,
            "This IP address has requested too many emails.");
  }
};

struct invite_send : net::email_request {
  invite_send() { action = kind::invite; }

  static constexpr declaration declared{"invite.send", access::user,
                                        effect::signals, rate_class::request,
                                        logged::afterwards};
  using response = accepted;

  void describe(auto& d) {
    d.about("Sends one of the caller's invite links by email.");
    d.route("POST", "/api/v1/invites/{code}/email", "sendInvite");
    d.required("code", code, typed_text);
    describe_address(d, address);
    describe_language(d, language);
    d.error(errc::forbidden,
            "The server sends no email, the link is not active, or the caller "
            "may not invite users to the server.");
    d.error(errc::rate_limited, "Too many emails were requested.");
    describe_sending(d);
  }

  void audit(audit_line& line) const {
    line.add("invite", loggable_invite_id(code));
  }
};

struct email_test {
  std::optional<std::string> address;
  std::string language;

  static constexpr declaration declared{"email.test", access::operators,
                                        effect::signals, rate_class::request,
                                        logged::yes};
  using response = accepted;

  void describe(auto& d) {
    d.about("Sends a test email.");
    d.route("POST", "/api/v1/admin/email/test", "testEmail");
    describe_address(d, address);
    describe_language(d, language);
    describe_sending(d);
  }
};

struct activation_create {
  bool by_email = false;
  std::string language;
  std::uint32_t days = limits::activation_default.count();
  user_id after;
  std::uint32_t run = 0;
  bool resend = false;

  static constexpr declaration declared{"activation.create", access::operators,
                                        effect::signals, rate_class::request,
                                        logged::grant};
  using response = activation_page;

  void describe(auto& d) {
    d.about("Creates activation links for the enabled accounts that nobody has "
            "claimed, such as imported ones.",
            "Repeat the request until the response has no `next`.");
    d.route("POST", "/api/v1/admin/activations", "createActivations");
    d.optional("email", by_email,
               "If true, sends each link to the account's email address.");
    describe_language(d, language);
    d.optional("days", days, api::number(1, limits::activation_max.count()),
               "The lifetime of the links. Defaults to 7.");
    d.optional("after", after, after_user);
    d.optional("run", run, api::number(1, 1'000'000'000),
               "A random number that is the same for all requests of one run. "
               "A repeated request then also lists the emails that its earlier "
               "attempts have sent.");
    d.optional("resend", resend,
               "If true, also emails the accounts that an earlier run has "
               "emailed. Requires `run`.");
    d.check(!resend || run != 0, "`resend` requires `run`");
    d.error(errc::rate_limited,
            "The SMTP server has not accepted all emails of this page yet. "
            "Repeat the request, which sends no email twice.");
  }

  void audit(audit_line& line) const {
    line.add("email", by_email ? "true" : "");
    line.add("after", after.value());
  }
};

} // namespace caucus::http_ops
