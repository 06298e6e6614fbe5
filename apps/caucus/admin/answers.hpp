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
[[nodiscard]] std::string line_of_stop_check(const nlohmann::json& answer,
                                             const std::string& subject);

/// Where a message is stored, and a table with a line for each member.
[[nodiscard]] std::string lines_of_delivery(const nlohmann::json& answer);

/// A table of nodes, followed by the running jobs and purges.
[[nodiscard]] std::string table_of_nodes(const nlohmann::json& cluster);

/// A table of settings, followed by the node options that conflict with them.
[[nodiscard]] std::string table_of_settings(const nlohmann::json& answer);

[[nodiscard]] std::string table_of_keys(const nlohmann::json& answer);

/// One line per webhook and account in a page of `caucus admin key trace`.
[[nodiscard]] std::string lines_of_trace(const nlohmann::json& page);

/// A line for each webhook, with its delay and last error.
[[nodiscard]] std::string lines_of_webhooks(const nlohmann::json& answer,
                                            unix_ms now);

/// The leaders, clients and replicas that remain on a draining node.
[[nodiscard]] std::string drain_line(const nlohmann::json& node);

/// Whether the node neither has nor is assigned any replicas. Ignores
/// connections: clients move before replicas do, and this CLI may be connected.
[[nodiscard]] bool drained(const nlohmann::json& node);

/// The location of the file store, or the progress of its migration.
[[nodiscard]] std::string line_of_file_store(const nlohmann::json& cluster);

/// `line_of_file_store` plus each node's file store problem. Empty if the
/// response has no `files` field.
[[nodiscard]] std::string lines_of_files(const nlohmann::json& cluster);

/// Where a backup is, and whether it is complete.
[[nodiscard]] std::string lines_of_backup(const nlohmann::json& answer);

/// Formats a purge response: one line per node, and the overall result.
[[nodiscard]] std::string lines_of_purge(const nlohmann::json& answer);

/// 0: all nodes have purged. 3: all reachable nodes have purged. 1: deleted
/// text remains on a reachable node.
[[nodiscard]] int exit_code_of_purge(const nlohmann::json& answer);

} // namespace caucus::cli
