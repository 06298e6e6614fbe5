// Validates changes to API keys, and decides when to record their last use.
#pragma once

#include "cluster/operator_rules.hpp"
#include "model/log/command.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

/// Builds the Raft command that stores a new API key, unless a key with that
/// name exists.
[[nodiscard]] set_setting store_key(const service_key& key);

[[nodiscard]] set_setting remove_key(const std::string& name);

/// Builds the Raft command that rotates an API key or retires its old secrets.
/// The request must have passed `validate_key_change`. A rotation uses
/// `given.hash`, and `given.expires_ms` unless it is 0.
[[nodiscard]] set_setting change_key(admin_op op, const service_key& given,
                                     const cluster_map& map);

/// Validates an API key operation, using `key.created_ms` as the current time.
[[nodiscard]] rejection validate_key_change(admin_op op, const service_key& key,
                                            const cluster_map& map);

/// Returns a command that updates the last-used day of the first API key whose
/// stored day is out of date. `used` holds the usage that nodes have reported.
/// The command has no effect if the key is removed or replaced meanwhile.
[[nodiscard]] std::optional<command>
next_key_use(const cluster_map& map, const std::vector<service_key>& used,
             unix_ms now);

} // namespace caucus::cluster
