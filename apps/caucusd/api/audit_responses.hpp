// Response types for the operation in net/http/operations/audit.hpp.
#pragma once

#include "net/http/operations/audit.hpp"

namespace caucus::http_ops {

struct shown_audit_record {
  unix_ms time_ms = 0;
  node_id node;
  std::string op;
  std::string by;
  std::string outcome;
  std::string text;

  void describe(auto& d) const {
    d.object("AuditRecord", "One audited action, and its outcome.");
    d.required("time", time_ms, "Unix time in milliseconds.");
    d.required("node", node);
    d.required("op", op, "The operation, such as `conv.add`.");
    d.optional("by", by, "The acting user or API key.");
    d.required("outcome", outcome, "`ok`, an error code, or `unknown`.");
    d.required("text", text, "All fields, as `key=value` pairs.");
  }
};

struct audit_gap {
  node_id node;
  std::string reason;

  void describe(auto& d) const {
    d.object("AuditGap", "A reason why records may be missing.");
    d.required("node", node);
    d.required("reason", reason, "In English.");
  }
};

struct audit_page {
  std::vector<shown_audit_record> records;
  std::vector<audit_gap> gaps;
  std::string next;

  void describe(auto& d) const {
    d.object("AuditPage", "A page of audit records, sorted by time. An empty "
                          "page can still have a `next` cursor.");
    d.required("records", records, api::list(0, limits::audit_page_records));
    d.required("gaps", gaps,
               "Nodes that did not respond, and files that are damaged.");
    d.optional("next", next, api::next);
  }
};

} // namespace caucus::http_ops
