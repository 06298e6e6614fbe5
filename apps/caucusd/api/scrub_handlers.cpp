// Handlers for the scrub operations. They keep no state, so that any node can
// report on a scrub that another node has started.
#include "actors/maintenance/scrub/comparison.hpp"
#include "apps/caucusd/api/handlers.hpp"

#include <set>

namespace caucus::http_ops {

namespace {

task<cluster_scrub> call_scrubbers(api_context at, scrub_call call) {
  // Always include this node: a new single node is not in the node list yet.
  std::set<node_id> nodes{at.actors().node};
  if (const auto map = at.services().settings.map.get())
    for (const auto& row : map->nodes)
      if (row.state != node_state::removed)
        nodes.insert(row.node);
  cluster_scrub found;
  std::vector<task<scrub_report>> requests;
  for (const auto node : nodes) {
    found.nodes.push_back({node, {}});
    requests.push_back(ask_scrubber(at.self, at.actors(), node, call));
  }
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
    found.unconfirmed.emplace_back(i);
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto response = AWAIT_RESULT(std::move(requests[i]));
    auto& report = found.nodes[i].report;
    if (response)
      report = *response;
    else
      report.unchecked
        = {"this node: " + describe_scrub_error(response.error())};
    for (const auto shard : report.equal_shards)
      std::erase(found.unconfirmed, shard);
  }
  co_return found;
}

} // namespace

task<cluster_scrub> serve(const api_context& at, const scrub_start&) {
  return call_scrubbers(at, {.starts = true});
}

task<cluster_scrub> serve(const api_context& at, const scrub_status&) {
  return call_scrubbers(at, {});
}

} // namespace caucus::http_ops
