// Formats admin API responses (docs/reference/operations.md) for the terminal.
// The functions throw nlohmann::json::exception if a field is missing.
#pragma once

#include "model/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace caucus::cli {

/// The health level and one line per problem, followed by the fault tolerance
/// and the recommended actions.
[[nodiscard]] std::string lines_of_health(const nlohmann::json& cluster);

/// Whether `subject`, such as "node 2", may be stopped, or why not.
[[nodiscard]] std::string line_of_stop_check(const nlohmann::json& response,
                                             const std::string& subject);

/// Formats `caucus admin explain`: where a message is stored, and its delivery
/// state for each member.
[[nodiscard]] std::string lines_of_delivery(const nlohmann::json& response);

/// A table of nodes, followed by the running background jobs and purges of
/// deleted text.
[[nodiscard]] std::string table_of_nodes(const nlohmann::json& cluster);

/// A table of the cluster-wide settings, followed by the nodes' startup options
/// that conflict with them.
[[nodiscard]] std::string table_of_settings(const nlohmann::json& response);

[[nodiscard]] std::string table_of_keys(const nlohmann::json& response);

/// Formats one page of `caucus admin key trace`: a line for each webhook and
/// account that is traced to the API key.
[[nodiscard]] std::string lines_of_trace(const nlohmann::json& page);

/// A line for each webhook, with its delay and last error.
[[nodiscard]] std::string lines_of_webhooks(const nlohmann::json& response,
                                            unix_ms now);

/// Formats the number of Raft leaders, clients and replicas that remain on a
/// draining node.
[[nodiscard]] std::string drain_line(const nlohmann::json& node);

/// Whether the node hosts no replicas and has none assigned. Open connections
/// do not matter: a drain moves the clients first, and this CLI may itself be
/// connected to the node.
[[nodiscard]] bool drained(const nlohmann::json& node);

/// Formats where uploaded files are stored, or the progress of their migration.
[[nodiscard]] std::string line_of_file_store(const nlohmann::json& cluster);

/// Like `line_of_file_store`, but adds any error that a node has with the
/// storage for uploads. Empty if the response has no `files` field.
[[nodiscard]] std::string lines_of_files(const nlohmann::json& cluster);

/// Where a backup is, and whether it is complete.
[[nodiscard]] std::string lines_of_backup(const nlohmann::json& response);

/// Formats the response to a purge of deleted text: one line per node, and the
/// overall result.
[[nodiscard]] std::string lines_of_purge(const nlohmann::json& response);

/// Returns 0 if all nodes have purged deleted text from disk, 3 if only the
/// reachable nodes have, and 1 if deleted text remains on a reachable node.
[[nodiscard]] int exit_code_of_purge(const nlohmann::json& response);

} // namespace caucus::cli
