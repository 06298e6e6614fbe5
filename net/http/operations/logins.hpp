// People list their own logins, and end them.
#pragma once

#include "net/http/operations/accounts.hpp"

namespace caucus::http_ops {

struct listed_login : login_info {
  bool is_own = false;
  bool has_pushes = false;

  void describe(auto& d) const {
    d.object("ListedLogin", "One login, with all its tokens.");
    d.required("id", std::to_string(id),
               "A decimal number. `0` stands for any logins from before the "
               "server kept this list.");
    d.optional("current", is_own, "The caller's token belongs to it.");
    d.optional("began_ms", began_ms, api::time);
    d.optional("renewed_ms", renewed_ms, api::time,
               "When it got its newest token.");
    d.required("expires_ms", expires_ms, api::time,
               "An expired login is listed only while it has `pushes`.");
    d.optional("address", address,
               "Who asked for the newest token: an IPv4 address, or an IPv6 "
               "/64.");
    d.optional("agent", agent,
               "The `User-Agent` of that request. A client can send any text.");
    d.optional("pushes", has_pushes, "It has registered a push device.");
  }
};

struct listed_logins : net::account_answer {
  void describe(auto& d) const {
    std::vector<listed_login> rows;
    for (const auto& [login, has_pushes] : logins)
      rows.push_back({login, login.id == own_login, has_pushes});
    d.object("LoginList", "The last renewed login comes first.");
    d.required("logins", rows);
  }
};

/// Like a logout, these two do not count as logins of the address.
struct login_list {
  static constexpr declaration declared{
    "login.list", access::user, effect::reads, price::request, logged::no};
  using answer = listed_logins;

  void describe(auto& d) {
    d.about("Lists the caller's logins.");
    d.route("GET", "/api/v1/logins", "logins");
    d.error(errc::forbidden, "A back end or another issuer made the token.");
  }
};

struct login_end {
  std::string id;

  static constexpr declaration declared{"login.end", access::user,
                                        effect::takes_away, price::request,
                                        logged::afterwards};
  using answer = account;

  void describe(auto& d) {
    d.about("Ends a login of the caller, with its sessions and pushes.",
            "A login that has ended already is no error.");
    d.route("DELETE", "/api/v1/logins/{id}", "endLogin");
    d.required(
      "id", id, api::text(1, 20),
      "The `id` in the list, or `others` for all but the current one.");
    d.check(id == net::other_logins
              || id.find_first_not_of("0123456789") == std::string::npos,
            "`id` must be the id of a login, or `others`");
    d.error(errc::forbidden, "A back end or another issuer made the token.");
  }

  void audit(audit_line& line) const { line.add("login", id); }
};

} // namespace caucus::http_ops
