// Commands for reporting abusive messages, and their responses.
#pragma once

#include "model/conversations/entry.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/declaration.hpp"
#include "model/limits/reports.hpp"
#include "support/type_list.hpp"

namespace caucus::frame {

/// Reports a message as abuse, which gives server admins read access to only
/// that message.
struct msg_report {
  static constexpr unsigned wire_id = 47;

  conv_id conv{};
  message_seq seq{};
  std::string reason{};
  message_id target_id{}; // if non-zero, the message must have this id

  static constexpr std::tuple added_fields{
    added_field{&msg_report::target_id, 4}};

  static constexpr declaration declared{.name = "msg.report",
                                        .where = runs_at::conversation,
                                        .sender = user_role::member,
                                        .rank = needs::member,
                                        .does = effect::stores,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct done;

  void describe(auto& d) {
    d.about("Reports a message to the server admins.");
    d.method("report(conv, seq, reason)");
    d.required("conv", conv);
    d.required("seq", seq);
    d.optional("id", target_id, api::expected_id);
    d.optional("reason", reason,
               api::opaque(0, limits::report_reason_bytes_max));
    d.error(errc::message_not_found, "The message does not exist.");
  }

  void named_rights(auto&) const {}
  static constexpr bool is_compound = true;

  [[nodiscard]] quota_cost cost() const {
    return {4, entry_bytes(conv) + reason.size()};
  }
};

struct report_list {
  static constexpr unsigned wire_id = 48;

  std::string after{};
  std::uint32_t limit = 0;

  static constexpr declaration declared{.name = "report.list",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::admin,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::always};
  using response = struct report_page;

  void describe(auto& d) {
    d.about("Lists open message reports.");
    d.method("reports()");
    d.optional("after", after, api::list_after);
    d.optional("limit", limit, api::limit);
  }

  [[nodiscard]] static quota_cost cost() { return {}; }
};

struct report_count {
  static constexpr unsigned wire_id = 172;
  static constexpr version_number added_in = 3;

  static constexpr declaration declared{.name = "report.count",
                                        .where = runs_at::all_shards,
                                        .sender = user_role::admin,
                                        .rank = needs::nothing,
                                        .does = effect::reads,
                                        .is_paged = true,
                                        .overlap = overlaps::with_reads,
                                        .audit = audited::never};
  using response = struct report_total;

  void describe(auto& d) {
    d.about("Returns the number of open message reports, for example to show "
            "in a badge.");
    d.method("countReports()");
  }

  [[nodiscard]] static quota_cost cost() { return {}; }
};

/// Deletes all abuse reports about a message. Also works in direct
/// conversations.
struct report_close {
  static constexpr unsigned wire_id = 49;

  conv_id conv{};
  message_seq seq{};
  bool delete_message = false; // only if the message has an open report
  message_id target_id{};      // if non-zero, the message must have this id

  static constexpr std::tuple added_fields{
    added_field{&report_close::target_id, 4}};

  static constexpr declaration declared{.name = "report.close",
                                        .where = runs_at::conversation,
                                        .sender = user_role::admin,
                                        .rank = needs::nothing,
                                        .does = effect::takes_away,
                                        .is_paged = false,
                                        .overlap = overlaps::never,
                                        .audit = audited::always};
  using response = struct done;

  void describe(auto& d) {
    d.about("Closes and deletes all reports about a message.");
    d.method("closeReport(conv, seq)");
    d.required("conv", conv);
    d.required("seq", seq);
    d.optional("id", target_id, api::expected_id);
    d.optional("delete_message", delete_message,
               "If true, also deletes the message, provided that it has an "
               "open report.");
    d.error(errc::message_not_found,
            "The reported message has a different `id`.");
  }
  static constexpr bool is_compound = true;

  [[nodiscard]] quota_cost cost() const {
    return {delete_message ? 4U : 2U, 0};
  }
};

using report_ops
  = type_list<msg_report, report_list, report_count, report_close>;

// -- responses ----------------------------------------------------------------

struct report_info {
  conv_id conv{};
  std::string title{};
  user_id reporter{};
  std::string reason{};
  unix_ms at_ms = 0;
  conv_entry message{}; // a copy from the time of the report

  void describe(auto& d) const {
    d.object("Report", "A user's report, with a copy of the message at the "
                       "time it was reported.");
    d.required("conv", conv);
    d.required("seq", message.seq);
    d.optional("title", title, api::title);
    d.required("reporter", reporter);
    d.optional("reason", reason);
    d.required("ts", at_ms, api::time);
    d.entries_of(conv);
    d.required("message", message);
  }
};

struct report_page {
  static constexpr unsigned wire_id = 25;

  std::vector<report_info> reports{};
  std::string next{};

  void describe(auto& d) const {
    d.object("ReportPage", "The response to `report.list`.");
    d.required("reports", reports, api::rows);
    d.optional("next", next, api::next);
  }
};

struct report_total {
  static constexpr unsigned wire_id = 172;
  static constexpr version_number added_in = 3;

  std::uint32_t count = 0;
  bool more = false;

  void describe(auto& d) const {
    d.object("ReportCount", "The response to `report.count`.");
    d.required("count", count);
    d.optional("more", more,
               "True if the server stopped counting early, so the actual "
               "number may be higher.");
  }
};

} // namespace caucus::frame
