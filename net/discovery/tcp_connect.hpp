// Connects to an address, with a time limit.
#pragma once

#include "support/expected.hpp"
#include "support/file.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace caucus::net {

/// Returns the socket, or an error text. Blocks for the name lookup, then for
/// at most `limit`.
[[nodiscard]] expected<fd> tcp_connect(const std::string& host,
                                       std::uint16_t port,
                                       std::chrono::milliseconds limit);

} // namespace caucus::net
