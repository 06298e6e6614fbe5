// Opens a TCP connection with a timeout.
#pragma once

#include "support/expected.hpp"
#include "support/file.hpp"

#include <chrono>
#include <cstdint>
#include <string>

namespace caucus::net {

/// Returns the socket or an error message. Blocks. The timeout `limit` does not
/// include the DNS lookup.
[[nodiscard]] expected<fd> tcp_connect(const std::string& host,
                                       std::uint16_t port,
                                       std::chrono::milliseconds limit);

} // namespace caucus::net
