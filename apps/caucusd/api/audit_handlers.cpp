// The handler for the operation in net/http/operations/audit.hpp.
#include "apps/caucusd/api/handlers.hpp"
#include "storage/audit/audit_record.hpp"

namespace caucus::http_ops {

namespace {

audit_page show_audit_findings(audit_findings found, node_id self) {
  audit_page page;
  for (auto& match : found.matches.records) {
    const auto field = [&match](std::string_view key) {
      return std::string{storage::find_audit_field(match.fields, key)};
    };
    page.records.push_back({match.position.time_ms, match.node, field("op"),
                            field("by"), field("outcome"), match.fields});
  }
  for (auto& [node, reason] : found.uncopied)
    page.gaps.push_back({node, std::move(reason)});
  for (auto& reason : found.matches.damage)
    page.gaps.push_back({self, std::move(reason)});
  if (found.matches.next)
    page.next = found.matches.next->text();
  return page;
}

} // namespace

task<audit_page> serve(api_context at, audit_list op) {
  search_audit request{.query = {.user = op.user.value()},
                       .copies_first = op.after.empty()};
  const auto cursor = op.after.empty()
                        ? storage::audit_position{}
                        : storage::audit_position::parse(op.after);
  if (!cursor)
    co_return error_with(errc::bad_request, "`after` is not a valid cursor");
  request.query.from = std::max(*cursor, storage::audit_position{op.since_ms});
  if (op.until_ms != 0)
    request.query.until_ms = op.until_ms;
  auto found = AWAIT(
    ask(at.self, at.actors().audit_archive, request, limits::admin_timeout));
  co_return show_audit_findings(std::move(found), at.actors().node);
}

task<> spread_audit_records(api_context at) {
  const auto map = at.services().settings.map.get();
  if (!map || !at.actors().audit_archive)
    co_return;
  constexpr auto wait = limits::audit_copy_interval;
  const copy_audit_files request{static_cast<std::uint32_t>(in_ms(wait))};
  std::vector<task<>> copies;
  for (const auto& row : map->nodes)
    copies.push_back(
      row.node == at.actors().node
        ? ask(at.self, at.actors().audit_archive, request, wait)
        : ask(at.self, at.actors().links.find(row.node), request, wait));
  // A node that is down must stay removable.
  AWAIT_RESULT(when_all_ended(std::move(copies)));
}

} // namespace caucus::http_ops
