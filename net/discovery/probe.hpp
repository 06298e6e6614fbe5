// Tests if something listens at an address.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace caucus::net {

/// Connects, and closes the connection. Returns an error text, or nothing.
/// Blocks for the name lookup, then for at most `limit`.
[[nodiscard]] std::string probe(const std::string& host, std::uint16_t port,
                                std::chrono::milliseconds limit);

} // namespace caucus::net
