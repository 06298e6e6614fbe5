// Parses option values, and validates combinations of options.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "support/expected.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::node {

/// Throws a CLI11 validation error for `option`.
[[noreturn]] void reject_option(const std::string& option,
                                const std::string& why);

/// Converts `--min-free`, a size or a percentage, to bytes for a disk of
/// `total` bytes. The default is the smaller of limits::min_free_percent and
/// limits::min_free_bytes. Returns nothing if `text` is malformed.
[[nodiscard]] std::optional<std::uint64_t> min_free_of(std::string_view text,
                                                       std::uint64_t total);

/// Rejects a TLS certificate without a key, and vice versa.
void check_access(const access_config& access);

/// Validates cluster-wide settings given as startup options, except those that
/// name credential files, which are checked at startup. `host` is the
/// `--listen` host.
void check_settings(const given_settings& given, const std::string& host);

/// Rejects conflicting cluster options, and fills in derived defaults.
/// `multicast` is auto, off or GROUP:PORT.
void check_cluster(cluster_config& cluster, const std::string& multicast);

/// Fails if a new node could neither join nor bootstrap a cluster with these
/// options. Does not apply to existing cluster members.
expected<void> validate_new_node(const cluster_config& in);

} // namespace caucus::node
