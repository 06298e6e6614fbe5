// Tracks the progress of an operator-requested purge, which erases deleted data
// from every node's disk.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "model/limits.hpp"
#include "model/limits/jobs.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

namespace caucus {

/// A purge erases deleted data from disk. First, each shard commits a
/// `start_purge` command. A node is done when:
/// - its replicas have applied these commands and have no purge pending,
/// - all files that became unreferenced before these commands have been
///   deleted, and
/// - it has rechecked its partial uploads.
class purge_call {
public:
  purge_call(const std::vector<node_id>& nodes, mono_ms now)
    : since_(now), purging_(nodes.begin(), nodes.end()) {
    for (const auto node : nodes)
      nodes_[node] = {node, purge_outcome::working};
  }

  /// Returns the shards that still need a `start_purge`. Once the list is
  /// empty, start polling the nodes.
  [[nodiscard]] std::vector<shard_id> shards_to_start(mono_ms now) const {
    return now - since_ < in_ms(limits::purge_leader_wait)
             ? missing()
             : std::vector<shard_id>{};
  }

  void started(shard_id shard, log_index entry) { entries_[shard] = entry; }

  /// Returns all unfinished nodes, including unreachable nodes, which may
  /// return.
  [[nodiscard]] std::vector<node_id> nodes_to_ask() const {
    std::vector<node_id> found;
    for (const auto& [node, row] : nodes_)
      if (row.outcome != purge_outcome::done)
        found.push_back(node);
    return found;
  }

  void heard(node_id node, const node_jobs& response, mono_ms now) {
    const bool is_text_gone
      = std::ranges::none_of(response.purges, [this](const auto& replica) {
          const auto entry = entries_.find(replica.shard);
          return entry != entries_.end()
                 && (replica.pending || replica.applied < entry->second);
        });
    const bool has_files = std::ranges::any_of(
      response.released_files, [this](const auto& oldest) {
        const auto entry = entries_.find(oldest.first);
        return entry != entries_.end() && oldest.second <= entry->second;
      });
    if (has_files && !response.file_problem.empty())
      file_problem_ = response.file_problem;
    const auto& problem = is_text_gone ? file_problem_ : response.problem;
    if (is_text_gone || !response.problem.empty())
      purging_.erase(node);
    if (purging_.empty() && !purged_at_)
      purged_at_ = now;
    if (is_text_gone && !has_files)
      nodes_[node] = evaluate_versions(
        evaluate_parts(node, response.parts_unchecked_ms, now), response);
    else if (problem.empty())
      nodes_[node] = {node, purge_outcome::working};
    else
      nodes_[node] = {node, purge_outcome::failed, problem};
  }

  void unreachable(node_id node) {
    purging_.erase(node);
    nodes_[node] = {node, purge_outcome::away};
  }

  /// Returns the purge's result for the operator, or nothing while it is in
  /// progress.
  [[nodiscard]] std::optional<purge_report> report(mono_ms now) const {
    purge_report found{.missing = missing()};
    for (const auto& [node, row] : nodes_) {
      if (row.outcome == purge_outcome::working
          && now - since_ < in_ms(limits::purge_time))
        return std::nullopt;
      found.nodes.push_back(row);
    }
    return found;
  }

private:
  /// Decides whether the node has deleted its obsolete partial uploads. A
  /// background job on any node can make an upload obsolete during the purge.
  /// The node must therefore have rechecked its uploads after all nodes
  /// finished purging.
  [[nodiscard]] node_purge evaluate_parts(node_id node, mono_ms unchecked_ms,
                                          mono_ms now) const {
    if (unchecked_ms == 0 || (purged_at_ && now - unchecked_ms > *purged_at_))
      return {node, purge_outcome::done};
    if (unchecked_ms < in_ms(limits::purge_parts_wait))
      return {node, purge_outcome::working};
    return {node, purge_outcome::failed,
            "the node cannot check or delete its partial uploads"};
  }

  /// Old versions in a bucket matter only when all else is purged.
  [[nodiscard]] static node_purge evaluate_versions(node_purge row,
                                                    const node_jobs& response) {
    if (row.outcome != purge_outcome::done)
      return row;
    if (response.is_sweeping_versions)
      return {row.node, purge_outcome::working};
    if (!response.kept_uploads.empty())
      return {row.node, purge_outcome::failed,
              "deleted text is purged, but " + response.kept_uploads};
    return {row.node, purge_outcome::done, response.kept_backups};
  }

  [[nodiscard]] std::vector<shard_id> missing() const {
    std::vector<shard_id> found;
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      if (!entries_.contains(shard_id{i}))
        found.emplace_back(i);
    return found;
  }

  mono_ms since_;
  std::set<node_id> purging_;        // nodes that are still purging text
  std::optional<mono_ms> purged_at_; // when `purging_` became empty
  // The last error from deleting an uploaded file. Only shard leaders delete
  // files, but the purge is then reported as incomplete on their followers too.
  std::string file_problem_;
  std::map<shard_id, log_index> entries_;
  std::map<node_id, node_purge> nodes_;
};

} // namespace caucus
