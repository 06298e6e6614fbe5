// Reads the cross-shard list of abuse reports.
#include "actors/reading/lists/loaders.hpp"

namespace caucus {

list_ranges ranges_of(const reports_query& query) {
  if (query.conv.value().empty())
    return {{storage::data_table::report}};
  const storage::data_keys keys{shard_of(query.conv)};
  const auto table = keys.begin_of(storage::data_table::report);
  return {{storage::data_table::report,
           {},
           keys.report(query.conv, query.seq).substr(table.size())}};
}

std::optional<frame::report_info> load_row(list_source source,
                                           const reports_query&,
                                           const std::string& position) {
  auto& store = source.store;
  ++source.work.rows;
  auto report = store.report(source.shard, position);
  const auto conv = report ? store.conversation(report->conv) : std::nullopt;
  if (!conv)
    return std::nullopt;
  redact_erased(report->reporter, store.erasures(source.shard));
  return frame::report_info{report->conv,     conv->title,
                            report->reporter, report->reason,
                            report->at_ms,    std::move(report->message)};
}

} // namespace caucus
