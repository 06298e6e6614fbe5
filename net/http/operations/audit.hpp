// The HTTP operation that reads the audit log.
#pragma once

#include "model/limits/audit.hpp"
#include "net/http/operations/declaration.hpp"

namespace caucus::http_ops {

struct audit_list {
  unix_ms since_ms = 0;
  unix_ms until_ms = 0;
  user_id user;
  std::string after;

  static constexpr declaration declared{"audit.list", access::operators,
                                        effect::reads, rate_class::request,
                                        logged::yes};
  using response = struct audit_page;

  void describe(auto& d) {
    static constexpr auto cursor = api::after(limits::audit_cursor_bytes);
    d.about("Lists the audit records of all nodes, oldest first.",
            "The request for the first page fetches the newest records from "
            "the other nodes. Repeat the filters for each page.");
    d.route("GET", "/api/v1/admin/audit", "auditLog");
    d.optional("since", since_ms,
               "Omits records before this Unix time in milliseconds.");
    d.optional("until", until_ms,
               "Omits records at or after this Unix time in milliseconds.");
    d.optional("user", user,
               "Only records in which this user or API key acts or is "
               "affected.");
    d.optional("after", after, cursor);
  }

  void audit(audit_line& line) const { line.add("user", user.value()); }
};

} // namespace caucus::http_ops
