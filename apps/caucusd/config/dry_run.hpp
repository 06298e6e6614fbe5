// Implements `caucusd --check-config`.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/settings/setting_warnings.hpp"
#include "support/expected.hpp"

#include <string>

namespace caucus::node {

/// Loads every file that `options` names, with the loaders that `node::start`
/// uses, and checks the listen addresses and the data directory's permissions
/// and cluster version. Returns the first error, or else the warnings about
/// settings. Opens no port and writes nothing, so it is safe beside a running
/// node.
///
/// A real start does not call this function, because a private key or secret
/// may come from a pipe that can be read only once. Add every new startup check
/// here too.
expected<std::vector<node_problem>> dry_run(const config& options);

} // namespace caucus::node
