// Operations that link existing accounts to SSO identities.
#pragma once

#include "model/limits/sso.hpp"
#include "net/http/operations/declaration.hpp"

namespace caucus::http_ops {

struct changed_link {
  bool has_changed = false;
  user_id disabled{};

  void describe(auto& d) const {
    d.object("SsoLinkChange", "The result of linking or unlinking an account.");
    d.required("changed", has_changed,
               "False if the account was already in the requested state.");
    d.optional("disabled", disabled,
               "The account that lost the identity, and is now disabled.");
  }
};

void describe_linked_user(auto& d, user_id& user) {
  d.required("user", user);
  d.error(errc::user_not_found, "The user does not exist, or was deleted.");
  d.error(errc::forbidden, "The user is an operator or a bot.");
}

struct sso_link {
  user_id user;
  std::string subject;
  std::string issuer;
  user_id from;
  bool replaces = false;

  static constexpr declaration declared{"sso.link", access::operators,
                                        effect::stores, rate_class::request,
                                        logged::grant};
  using response = changed_link;

  void describe(auto& d) {
    constexpr auto claim = api::text(1, limits::identity_claim_bytes_max);
    d.about("Links an existing account to an SSO identity.",
            "Removes the account's password and 2FA, and revokes its tokens. "
            "Repeating an interrupted request completes it.");
    d.route("POST", "/api/v1/admin/users/{user}/sso/link", "linkSso");
    describe_linked_user(d, user);
    d.optional("sub", subject, claim, "The user's `sub` claim.");
    d.optional("issuer", issuer, claim,
               "The exact `iss` claim. Defaults to the SSO provider.");
    d.optional("from", from,
               "Instead of `sub` and `issuer`: the account whose identity is "
               "moved to `user`. That account is disabled.");
    d.optional("replace", replaces,
               "If true, replaces the user's current identity, and disables "
               "any other account that has the new identity.");
    d.check(from.value().empty() ? !subject.empty()
                                 : subject.empty() && issuer.empty(),
            "pass either `sub`, with an optional `issuer`, or `from`");
    d.error(errc::conflict,
            "The user or the identity is already linked, `from` has no "
            "identity, or `issuer` is missing while SSO is not configured.");
  }

  void audit(audit_line& line) const {
    line.add("user", user.value());
    line.add("sub", subject);
    line.add("issuer", issuer);
    line.add("from_user", from.value());
    line.add("replace", replaces ? "true" : "");
  }
};

struct sso_unlink {
  user_id user;
  bool removes_password = false;

  static constexpr declaration declared{"sso.unlink", access::operators,
                                        effect::takes_away, rate_class::request,
                                        logged::yes};
  using response = changed_link;

  void describe(auto& d) {
    d.about("Unlinks an account from its SSO identity or JWT issuer.",
            "Revokes the account's tokens. To restore access, link the account "
            "again, or create a reset link or an activation link.");
    d.route("POST", "/api/v1/admin/users/{user}/sso/unlink", "unlinkSso");
    describe_linked_user(d, user);
    d.optional("remove_password", removes_password,
               "If true, removes the password and 2FA of a password account.");
    d.error(errc::conflict,
            "The user has a password, and `remove_password` is not set.");
  }

  void audit(audit_line& line) const {
    line.add("user", user.value());
    line.add("remove_password", removes_password ? "true" : "");
  }
};

} // namespace caucus::http_ops
