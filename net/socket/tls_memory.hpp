// Measures the memory that OpenSSL allocates. A client controls that amount,
// so no estimate holds: a ClientHello of 60 KB can occupy 2 MB.
#pragma once

#include <cstddef>

namespace caucus::net {

/// The bytes that OpenSSL has allocated on this thread, minus those that it has
/// freed. The difference across a call belongs to that call's connection.
[[nodiscard]] std::ptrdiff_t tls_allocated_bytes() noexcept;

} // namespace caucus::net
