// Finds abuse reports that are still open after limits::report_lifetime.
#pragma once

#include "model/limits/reports.hpp"
#include "storage/rocks/state_store.hpp"

#include <algorithm>

namespace caucus {

/// Cycles through one shard's abuse reports in bounded steps. Reads from disk.
class report_scan {
public:
  /// Returns a command that closes one message's expired abuse reports, if any.
  /// Later calls return the same command until it has been applied.
  [[nodiscard]] std::optional<close_reports>
  find_expired(storage::state_store& store, shard_id shard, unix_ms now) {
    for (std::size_t i = 0; i < limits::report_scan_max; ++i) {
      const auto next
        = store.positions(shard, {storage::data_table::report}, after_, 1);
      const auto first
        = next.empty() ? std::nullopt : store.report(shard, next.front());
      if (!first) {
        after_.clear();
        break;
      }
      // Strip the reporter id from the database key, to find all abuse reports
      // of this message.
      const auto message = next.front().substr(0, next.front().rfind('\0') + 1);
      const auto of_message
        = store.positions(shard, {storage::data_table::report, {}, message}, {},
                          limits::reports_per_message_max);
      const auto is_young = [&](const std::string& position) {
        const auto report = store.report(shard, position);
        return report && now - report->at_ms < in_ms(limits::report_lifetime);
      };
      if (std::ranges::none_of(of_message, is_young))
        return close_reports{first->conv, first->seq, now};
      after_ = of_message.back();
    }
    return std::nullopt;
  }

private:
  std::string after_;
};

} // namespace caucus
