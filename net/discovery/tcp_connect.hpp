// Connects to an address, with a time limit.
#pragma once

#include "support/file.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <variant>

namespace caucus::net {

/// Returns the socket, or an error text. Blocks for the name lookup, then for
/// at most `limit`.
[[nodiscard]] std::variant<fd, std::string>
tcp_connect(const std::string& host, std::uint16_t port,
            std::chrono::milliseconds limit);

} // namespace caucus::net
