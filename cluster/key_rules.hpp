// Decides which service keys may be added and removed, and when their last use
// is written down.
#pragma once

#include "cluster/operator_rules.hpp"
#include "model/log/command.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

/// Stores a new key, unless one with its name exists.
[[nodiscard]] set_setting store_key(const service_key& key);

[[nodiscard]] set_setting remove_key(const std::string& name);

/// Does `rotate_key` or `retire_key`, which `validate_key_change` has allowed.
/// A rotation takes the hash of `given`, and its expiry unless that is 0.
[[nodiscard]] set_setting change_key(admin_op op, const service_key& given,
                                     const cluster_map& map);

/// Whether this operation on a key is allowed at `key.created_ms`.
[[nodiscard]] refusal validate_key_change(admin_op op, const service_key& key,
                                          const cluster_map& map);

/// Writes down the last use of the first key that was used on a later day than
/// the map says. `used`: keys as nodes report them. Changes nothing if the key
/// was removed or replaced in the meantime.
[[nodiscard]] std::optional<command>
next_key_use(const cluster_map& map, const std::vector<service_key>& used,
             unix_ms now);

} // namespace caucus::cluster
