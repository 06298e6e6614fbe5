// Caches the results of join requests, so that retries do not grow the control
// group's Raft log.
#pragma once

#include "model/limits.hpp"
#include "model/log/command.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace caucus::cluster {

/// Caches the results of `admit_node`, so that a retried join request adds no
/// Raft log entry. A result is valid while the node is in the cluster map.
class join_cache {
public:
  /// Returns the cached result of a retried request, or nullopt if the request
  /// must be proposed to the control group.
  [[nodiscard]] std::optional<apply_result>
  find(std::uint64_t attempt, std::optional<node_id> wanted) const {
    if (const auto i = admitted_.find(attempt); i != admitted_.end())
      return apply_result{.content = admission_result{i->second}};
    if (rejected_.contains({attempt, wanted}))
      return apply_result{.error = errc::node_taken};
    return std::nullopt;
  }

  void keep(std::uint64_t attempt, std::optional<node_id> wanted,
            const apply_result& said) {
    if (const auto* admitted = said.as<admission_result>();
        admitted != nullptr && attempt != 0) {
      admitted_[attempt] = admitted->node; // at most one per node id
    } else if (said.error == errc::node_taken) {
      if (rejected_.size() >= limits::node_count_max)
        rejected_.clear(); // evicted requests are simply proposed again
      rejected_.insert({attempt, wanted});
    }
  }

  void forget(node_id node) {
    std::erase_if(admitted_,
                  [node](const auto& one) { return one.second == node; });
  }

private:
  std::map<std::uint64_t, node_id> admitted_;
  std::set<std::pair<std::uint64_t, std::optional<node_id>>> rejected_;
};

} // namespace caucus::cluster
