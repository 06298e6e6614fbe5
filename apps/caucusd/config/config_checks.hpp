// Reads the texts of options, and checks which options go together.
#pragma once

#include "apps/caucusd/config/config.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::node {

/// Throws the exception of CLI11 for an option with an invalid value.
[[noreturn]] void refuse_option(const std::string& option,
                                const std::string& why);

/// The bytes that `--min-free` means on a disk of `total` bytes. `text` is a
/// size or `10%`. If it is empty: limits::min_free_percent or
/// limits::min_free_bytes, whichever is less. No result: malformed.
[[nodiscard]] std::optional<std::uint64_t> min_free_of(std::string_view text,
                                                       std::uint64_t total);

/// Refuses half of a certificate.
void check_access(const access_config& access);

/// Refuses bad values of settings. The node checks those with key files when it
/// starts. `host`: the one of `--listen`.
void check_settings(const given_settings& given, const std::string& host);

/// Refuses options that contradict each other, and chooses the values that
/// depend on other options. `multicast`: auto, off, or GROUP:PORT.
void check_cluster(cluster_config& cluster, const std::string& multicast);

/// Why a node without a cluster cannot find or start one with these options.
/// Empty: it can. A node that has a cluster does not need them.
[[nodiscard]] std::string problem_of_fresh(const cluster_config& in);

} // namespace caucus::node
