// What people do before they have a session, and with their tokens.
#pragma once

#include "model/accounts/registration.hpp"
#include "model/limits/second_factor.hpp"
#include "model/limits/sign_on.hpp"
#include "net/http/account_requests.hpp"
#include "net/http/operations/declaration.hpp"

namespace caucus::http_ops {

/// Users and passwords that are malformed fail later, like wrong ones.
inline constexpr auto typed_text = api::opaque(1, limits::http_body_bytes_max);
inline constexpr auto new_password_rule
  = "8 to 256 bytes. Not a common password, and not the user's name.";
inline constexpr auto card_code = api::opaque(0, limits::token_bytes_max);
inline constexpr auto oidc_text = api::text(1, limits::oidc_field_bytes_max);

// -- answers ------------------------------------------------------------------

struct account : net::account_answer {
  void describe(auto& d) const {
    d.object("Account", "The user whom the request was about.");
    d.required("user", user);
    d.optional("conv", conv, "The group that an invite link has led to.");
    d.optional("by", reset_by,
               "Who made the reset link. Absent: an operator at a terminal.");
  }
};

struct login : net::account_answer {
  void describe(auto& d) const {
    d.object("Login", "A token, and when it expires.");
    d.required("user", user);
    d.optional("conv", conv, "The group that an invite link has led to.");
    d.required("token", token, api::token);
    d.required("expires_ms", expires_ms, api::time);
  }
};

struct address : net::account_answer {
  void describe(auto& d) const {
    d.object("Address", "Where the client goes next.");
    d.required("url", url);
  }
};

struct previewed_invite : net::account_answer {
  void describe(auto& d) const {
    d.object("InvitePreview",
             "Only an active link to a group has `title` and `members`.");
    d.required("state", invite.state);
    d.required("creator", user);
    d.required("creator_name", invite.creator_name);
    d.optional("title", invite.title);
    d.optional("members", invite.members);
    d.required("may_register", invite.may_register,
               "The link creates accounts.");
  }
};

struct sign_on_provider {
  std::string label;

  void describe(auto& d) const {
    d.object("SignOnProvider", "The server has single sign-on.");
    d.required("label", label);
  }
};

struct entry_points {
  registration mode = registration::open;
  bool awaits_setup = false;
  sign_on_provider oidc{};
  std::string server_name{};

  void describe(auto& d) const {
    d.object("Registration", "What a login page can offer.");
    d.required("registration", mode,
               "`open`: everyone may register. `invite`: people with an invite "
               "link or an activation link. `closed`: nobody.");
    d.optional("server_name", server_name, api::display_name);
    d.optional("setup", awaits_setup, "Nobody has used the setup link yet.");
    d.optional("oidc", api::when(!oidc.label.empty(), oidc));
  }
};

struct node_urls {
  std::vector<std::string> urls;

  void describe(auto& d) const {
    d.object("NodeUrls", "The addresses of up to 4 nodes.");
    d.required(
      "urls", urls,
      "Empty unless the request went to this node's own `--client-url`.");
  }
};

struct public_push_key {
  std::string key;

  void describe(auto& d) const {
    d.object("PushKey", "The `applicationServerKey`, the same on all nodes.");
    d.required("key", key, api::base64url(65));
  }
};

// -- operations ---------------------------------------------------------------

void describe_otp(auto& d, std::string& otp) {
  d.optional("otp", otp, api::opaque(0, limits::otp_bytes_max),
             "The code from the authenticator app, or a recovery code. Each "
             "works once.");
  d.error(errc::otp_required, "The user has a second factor: send `otp` too.");
  d.error(errc::bad_otp, "The code is wrong, or was used before.");
}

void describe_credentials(auto& d, net::credentials& who) {
  d.required("user", who.user, typed_text);
  d.required("password", who.password, typed_text);
  d.error(errc::bad_credentials, "The user or the password is wrong.");
  d.error(errc::rate_limited, "There were several wrong passwords or codes.");
  describe_otp(d, who.otp);
}

struct registration_info {
  static constexpr declaration declared{"registration.info", access::anybody,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = entry_points;

  void describe(auto& d) {
    d.about("Says who may register.");
    d.route("GET", "/api/v1/register", "registration");
  }
};

struct account_register : net::credentials {
  static constexpr declaration declared{"account.register", access::visitor,
                                        effect::stores, price::login,
                                        logged::afterwards};
  using answer = account;

  void describe(auto& d) {
    d.about("Creates a user.");
    d.route("POST", "/api/v1/register", "register", 201);
    d.required("user", user, typed_text,
               "1 to 64 of `a-z 0-9 _ . -`, the first a letter or a digit. "
               "With an activation link, any id.");
    d.required("password", password, typed_text, new_password_rule);
    d.optional("name", name, api::display_name);
    d.optional("setup", setup, card_code,
               "The code of the setup link. It makes this user an operator, "
               "whoever may register.");
    d.optional(
      "invite", invite, card_code,
      "The code of an invite link. It never claims an existing account.");
    d.optional(
      "activation", activation, card_code,
      "An operator's activation link for this user name. It also claims an "
      "unclaimed account.");
    d.check(activation.empty() ? valid_own_name(user) : valid_user_id(user),
            "`user` must be 1 to 64 of a-z, 0-9, _ . - and start with a letter "
            "or digit");
    // The exact limit is on the normalized password, which the accounts check.
    d.check(password.size() >= limits::password_bytes_min
              && password.size() <= limits::password_typed_bytes_max,
            "`password` must be 8 to 256 bytes");
    d.error(errc::user_exists, "The name is taken.");
    d.error(errc::forbidden,
            "Registration is closed or needs an activation link, "
            "or the link does not work.");
  }
};

/// This and `token_refresh` rewrite the user's list of logins. They are
/// declared as reads, because they work on a full disk.
struct account_login : net::credentials {
  static constexpr declaration declared{"account.login", access::visitor,
                                        effect::reads, price::login,
                                        logged::afterwards};
  using answer = login;

  void describe(auto& d) {
    d.about("Logs in, and returns a token for `hello`.");
    d.route("POST", "/api/v1/login", "login");
    describe_credentials(d, *this);
    d.optional("token", token, card_code,
               "A valid token of this user. The new token continues its login, "
               "with its push devices and reset links.");
    d.error(errc::second_factor_required,
            "The user must log in with `second_factor.enable`.");
  }
};

struct token_refresh {
  static constexpr declaration declared{
    "token.refresh", access::user, effect::reads, price::login, logged::no};
  using answer = login;

  void describe(auto& d) {
    d.about("Returns a new token in exchange for a valid one.");
    d.route("POST", "/api/v1/token", "token");
    d.error(errc::forbidden,
            "The user has no password, or another issuer made the token.");
  }
};

/// Costs no login, so that strangers at the same address cannot prevent it.
struct account_logout {
  bool everywhere = false;

  static constexpr declaration declared{"account.logout", access::user,
                                        effect::takes_away, price::request,
                                        logged::afterwards};
  using answer = account;

  void describe(auto& d) {
    d.about("Ends this token's login, with its sessions and pushes.");
    d.route("POST", "/api/v1/logout", "logout");
    d.optional("everywhere", everywhere, "Revokes all tokens of the user.");
  }

  void audit(audit_line& line) const {
    line.add("everywhere", everywhere ? "true" : "");
  }
};

struct password_change {
  std::string password;
  std::string new_password;

  static constexpr declaration declared{"password.change", access::user,
                                        effect::takes_away, price::login,
                                        logged::afterwards};
  using answer = login;

  void describe(auto& d) {
    d.about("Changes the password, and revokes all older tokens.");
    d.route("POST", "/api/v1/password", "password");
    d.required("password", password, typed_text);
    d.required("new_password", new_password, typed_text, new_password_rule);
    d.error(errc::bad_credentials, "`password` is wrong.");
    d.error(errc::conflict, "The tokens were revoked in the meantime.");
  }
};

struct reset_check : net::reset_request {
  static constexpr declaration declared{
    "reset.check", access::visitor, effect::reads, price::login, logged::no};
  using answer = account;

  void describe(auto& d) {
    d.about("Says whose reset link this is.");
    d.route("GET", "/api/v1/resets/{code}", "checkReset");
    d.required("code", code, typed_text);
    d.error(errc::forbidden, "The link no longer works.");
  }
};

struct password_reset : net::reset_request {
  static constexpr declaration declared{"password.reset", access::visitor,
                                        effect::takes_away, price::login,
                                        logged::afterwards};
  using answer = login;

  void describe(auto& d) {
    d.about("Sets a new password, revokes all tokens, and logs in.");
    d.route("POST", "/api/v1/resets/{code}", "resetPassword");
    d.required("code", code, typed_text);
    d.required("password", password,
               api::opaque(1, limits::password_typed_bytes_max),
               new_password_rule);
    describe_otp(d, otp);
    d.error(errc::forbidden, "The link no longer works.");
    d.error(errc::rate_limited, "There were several wrong codes.");
    d.error(errc::second_factor_required,
            "The password is set. Log in with `second_factor.enable`.");
  }
};

struct invite_preview {
  std::string code;

  static constexpr declaration declared{
    "invite.preview", access::anybody, effect::reads, price::login, logged::no};
  using answer = previewed_invite;

  void describe(auto& d) {
    d.about("Says who invites, and where to.");
    d.route("GET", "/api/v1/invites/{code}", "previewInvite");
    d.required("code", code, typed_text);
    d.error(errc::conv_not_found, "The link is unknown.");
  }
};

struct sign_on_step : net::sign_on_request {
  void describe(auto& d) {
    // The provider checks it, because only it has the list.
    d.required("redirect_uri", redirect_uri, oidc_text);
    d.required("verifier", verifier, api::text(43, 128),
               "Random letters and digits (RFC 7636), the same in both steps.");
    d.error(errc::unavailable, "The provider does not answer.");
  }
};

struct sign_on_start : sign_on_step {
  static constexpr declaration declared{
    "oidc.start", access::visitor, effect::reads, price::sign_on, logged::no};
  using answer = address;

  void describe(auto& d) {
    d.about("Starts a single sign-on.", "Send the browser to `url`.");
    d.route("POST", "/api/v1/oidc/start", "startSignOn");
    sign_on_step::describe(d);
    d.required("state", state, oidc_text, "Choose it at random, and keep it.");
  }
};

struct sign_on_finish : sign_on_step {
  static constexpr declaration declared{"oidc.finish", access::visitor,
                                        effect::stores, price::sign_on,
                                        logged::afterwards};
  using answer = login;

  void describe(auto& d) {
    d.about("Exchanges the provider's code for a token, at any node.",
            "First check that the browser came back with your `state`. The "
            "token cannot be renewed.");
    d.route("POST", "/api/v1/oidc/finish", "finishSignOn");
    sign_on_step::describe(d);
    d.required("code", code, oidc_text);
    d.optional("invite", invite, card_code, "The code of an invite link.");
    d.optional("activation", activation, card_code,
               "Names the account for a first login.");
    d.error(errc::forbidden, "The provider does not confirm the login, or the "
                             "person may not get in. `detail` says why.");
  }
};

struct node_route {
  user_id user;

  static constexpr declaration declared{
    "node.route", access::anybody, effect::reads, price::request, logged::no};
  using answer = address;

  void describe(auto& d) {
    d.about("Returns the best node for this user's clients.");
    d.route("GET", "/api/v1/route", "route");
    d.required("user", user);
  }
};

struct node_fallbacks {
  static constexpr declaration declared{"node.fallbacks", access::anybody,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = node_urls;

  void describe(auto& d) {
    d.about("Returns other nodes that a page of this node may use.");
    d.route("GET", "/api/v1/nodes", "nodes");
  }
};

struct push_key {
  static constexpr declaration declared{
    "push.key", access::anybody, effect::reads, price::request, logged::no};
  using answer = public_push_key;

  void describe(auto& d) {
    d.about("Returns the key with which a browser subscribes to pushes.");
    d.route("GET", "/api/v1/push/key", "pushKey");
  }
};

} // namespace caucus::http_ops
