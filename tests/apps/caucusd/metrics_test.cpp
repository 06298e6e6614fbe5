// Tests apps/caucusd/metrics/metrics.hpp.
#include "apps/caucusd/metrics/metrics.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <doctest/doctest.h>

namespace metrics_test {

using namespace caucus;

namespace {

/// A fake cluster link that does nothing, so that a peer appears connected.
caf::behavior silent_link(caf::event_based_actor*) {
  return {[](caf::tick_atom) {}};
}

node_report report() {
  node_report mine;
  mine.node = node_id{1};
  const auto replica = [&](std::uint16_t shard, bool leads, bool settled,
                           std::uint64_t behind) {
    mine.replicas.push_back({shard_id{shard}, replica_id{shard + 1U}, leads,
                             settled, log_index{10}, log_index{10 - behind}});
  };
  replica(0, true, true, 0);
  replica(1, true, false, 3);
  replica(2, false, false, 4);
  return mine;
}

cluster_map map() {
  cluster_map known;
  known.version = 7;
  known.nodes = {{node_id{1}, node_state::active},
                 {node_id{2}, node_state::active},
                 {node_id{3}, node_state::draining},
                 {node_id{4}, node_state::removed}};
  return known;
}

bool has(const std::string& text, const std::string& line) {
  return text.find('\n' + line + '\n') != std::string::npos;
}

} // namespace

TEST_CASE_FIXTURE(test::deterministic,
                  "gauges show what a node leads, has and can reach") {
  node::cluster_gauges gauges;
  link_table links;
  std::string out;
  gauges.append(out, links);
  CHECK(out.empty());
  gauges.update(report(), map());
  const auto link = system().spawn(silent_link);
  links.put(node_id{2}, caf::actor_cast<link_actor>(link));
  gauges.append(out, links);
  CHECK(has(out, "caucus_map_version 7"));
  CHECK(has(out, "caucus_replicas 3"));
  CHECK(has(out, "caucus_raft_groups_led 2"));
  CHECK(has(out, "caucus_raft_groups_unsettled 1"));
  CHECK(has(out, "caucus_apply_lag_entries 7"));
  CHECK(has(out, "caucus_link_up{peer=\"2\"} 1"));
  CHECK(has(out, "caucus_link_up{peer=\"3\"} 0"));
  CHECK(out.find("peer=\"4\"") == std::string::npos);
  links.drop(node_id{2});
  out.clear();
  gauges.append(out, links);
  CHECK(has(out, "caucus_link_up{peer=\"2\"} 0"));
  caf::anon_send_exit(link, caf::exit_reason::kill);
}

TEST_CASE("the lag of webhooks is that of the slowest one") {
  webhook_counts counts;
  const auto text_at = [&counts](unix_ms now) {
    std::string out;
    node::append_webhook_metrics(out, counts, now);
    return out;
  };
  // The lag is 0 without any webhook.
  CHECK(has(text_at(90'000), "caucus_webhook_lag_seconds 0"));
  counts.caught_up_ms = 60'000;
  counts.events = 7;
  counts.no_response = 2;
  const auto text = text_at(90'500);
  CHECK(has(text, "caucus_webhook_lag_seconds 30"));
  CHECK(has(text, "caucus_webhook_events_total 7"));
  CHECK(has(text, "caucus_webhook_failures_total{reason=\"no_answer\"} 2"));
  CHECK(has(text_at(59'000), "caucus_webhook_lag_seconds 0"));
}

TEST_CASE("the duration of a command is in seconds, in cumulative buckets") {
  using namespace std::chrono_literals;
  command_stats stats;
  auto& row = stats.row_of(frame::msg_send{});
  row.add(1us, errc::none);
  row.add(3ms, errc::forbidden);
  row.add(60s, errc::timeout);
  std::string out;
  node::append_command_metrics(out, stats);
  const std::string name = "caucus_command_duration_seconds";
  const auto bucket = name + "_bucket{command=\"msg.send\",le=";
  CHECK(has(out, bucket + "\"0.000128\"} 1"));
  CHECK(has(out, bucket + "\"0.004096\"} 2"));
  CHECK(has(out, bucket + "\"16.777216\"} 2"));
  CHECK(has(out, bucket + "\"+Inf\"} 3"));
  CHECK(has(out, name + "_sum{command=\"msg.send\"} 60.003001"));
  CHECK(out.find("msg.edit") == std::string::npos);
  CHECK(stats.total() == 3);
  CHECK(stats.server_errors() == 1);
}

TEST_CASE("two commands with one name share a series") {
  command_stats stats;
  CHECK(&stats.row_of(frame::conv_update{})
        == &stats.row_of(frame::conv_roles{}));
}

} // namespace metrics_test
