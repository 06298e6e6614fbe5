// Reads reports for the list across shards.
#include "actors/reading/lists/loaders.hpp"

namespace caucus {

list_ranges ranges_of(const reports_query&) {
  return {{storage::data_table::report}};
}

std::optional<frame::report_info> load_row(list_source source,
                                           const reports_query&,
                                           const std::string& position) {
  auto& store = source.store;
  source.work.rows += 2;
  const auto report = store.report(source.shard, position);
  const auto conv = report ? store.conversation(report->conv) : std::nullopt;
  auto message = conv ? store.message(*conv, report->seq) : std::nullopt;
  if (!message)
    return std::nullopt;
  return frame::report_info{report->conv,   conv->title,   report->reporter,
                            report->reason, report->at_ms, std::move(*message)};
}

} // namespace caucus
