// Shows the answers of a node to the operator. docs/reference/operations.md has
// their fields. If one is missing, the functions throw
// nlohmann::json::exception.
#pragma once

#include "model/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace caucus::cli {

/// One line for monitors, with the level, the failures that the cluster
/// survives, and all problems. Then a line for each thing to do.
[[nodiscard]] std::string lines_of_health(const nlohmann::json& cluster);

/// Whether `subject`, such as "node 2", may be stopped, or why not.
[[nodiscard]] std::string line_of_stop_check(const nlohmann::json& answer,
                                             const std::string& subject);

/// Where a message is stored, and a table with a line for each member.
[[nodiscard]] std::string lines_of_delivery(const nlohmann::json& answer);

/// A table with a line for each node, then the jobs and purges under way.
[[nodiscard]] std::string table_of_nodes(const nlohmann::json& cluster);

/// A table with a line for each setting, then the options that differ.
[[nodiscard]] std::string table_of_settings(const nlohmann::json& answer);

/// A table with a line for each service key.
[[nodiscard]] std::string table_of_keys(const nlohmann::json& answer);

/// A line for each webhook and account on a page of a key's trace.
[[nodiscard]] std::string lines_of_trace(const nlohmann::json& page);

/// A line for each webhook, with its delay and last error.
[[nodiscard]] std::string lines_of_webhooks(const nlohmann::json& answer,
                                            unix_ms now);

/// One line that says what the node still has to hand over.
[[nodiscard]] std::string drain_line(const nlohmann::json& node);

/// Whether the node has no replicas and should get none. Ignores connections:
/// clients leave before the replicas do, and this program may be connected too.
[[nodiscard]] bool drained(const nlohmann::json& node);

/// Where the files are, or how far their move is.
[[nodiscard]] std::string line_of_file_store(const nlohmann::json& cluster);

/// The same with each node's problem. Empty if the node knows no files.
[[nodiscard]] std::string lines_of_files(const nlohmann::json& cluster);

/// Where a backup is, and whether it is complete.
[[nodiscard]] std::string lines_of_backup(const nlohmann::json& answer);

/// A line for each node, and one for the result.
[[nodiscard]] std::string lines_of_purge(const nlohmann::json& answer);

/// 0: every node is done. 3: every node that can be reached is done. 1: deleted
/// text is left on one of those.
[[nodiscard]] int exit_code_of_purge(const nlohmann::json& answer);

} // namespace caucus::cli
