// Response types for the scrub operations in net/http/operations/cluster.hpp.
#pragma once

#include "actors/messages/scrub_messages.hpp"
#include "net/http/operations/cluster.hpp"

namespace caucus::http_ops {

struct node_scrub {
  node_id node;
  scrub_report report;

  void describe(auto& d) const {
    d.object("NodeScrub", "The running or the last scrub of one node.");
    d.required("node", node);
    d.required("running", report.is_running);
    d.required("percent", report.percent, "An estimate of the progress.");
    d.required("damage", report.damage, "What is damaged, in English.");
    d.required("unchecked", report.unchecked,
               "What could not be checked, and why, in English.");
  }
};

struct cluster_scrub {
  std::vector<node_scrub> nodes;
  std::vector<shard_id> unconfirmed;

  void describe(auto& d) const {
    d.object("Scrub", "The progress and the findings of each node's scrub.");
    d.required("nodes", nodes);
    d.required("unconfirmed", unconfirmed,
               "Shards whose replicas have not been found equal.");
  }
};

} // namespace caucus::http_ops
