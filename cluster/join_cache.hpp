// Remembers the answers to join requests, so that the log stays short.
#pragma once

#include "model/limits.hpp"
#include "model/log/command.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace caucus::cluster {

/// The control group's answers to `admit_node`. They hold while the node is in
/// the map. So a node that repeats its request adds no entry to the log.
class join_cache {
public:
  /// The answer to a repeated request. Empty if the control group must decide.
  [[nodiscard]] std::optional<apply_result>
  find(std::uint64_t attempt, std::optional<node_id> wanted) const {
    if (const auto i = admitted_.find(attempt); i != admitted_.end())
      return apply_result{.content = admission_result{i->second}};
    if (refused_.contains({attempt, wanted}))
      return apply_result{.error = errc::node_taken};
    return std::nullopt;
  }

  void keep(std::uint64_t attempt, std::optional<node_id> wanted,
            const apply_result& said) {
    if (const auto* admitted = said.as<admission_result>();
        admitted != nullptr && attempt != 0) {
      admitted_[attempt] = admitted->node; // at most one for each node number
    } else if (said.error == errc::node_taken) {
      if (refused_.size() >= limits::node_count_max)
        refused_.clear(); // the control group decides about each once more
      refused_.insert({attempt, wanted});
    }
  }

  void forget(node_id node) {
    std::erase_if(admitted_,
                  [node](const auto& one) { return one.second == node; });
  }

private:
  std::map<std::uint64_t, node_id> admitted_;
  std::set<std::pair<std::uint64_t, std::optional<node_id>>> refused_;
};

} // namespace caucus::cluster
