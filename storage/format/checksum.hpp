// Detects corrupt values on disk. Each value consists of a version byte, the
// fields, and a checksum over both.
#pragma once

#include "support/bytes.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::storage {

/// Returns the CRC-32C (Castagnoli) of `bytes`, as in RFC 3720, appendix B.4.
/// Handles eight bytes at a time, in portable C++. To continue an earlier
/// checksum, pass it as `before`.
[[nodiscard]] std::uint32_t crc32c(std::string_view bytes,
                                   std::uint32_t before = 0) noexcept;

/// The version byte of values whose fields are encoded by support/codec.hpp.
inline constexpr char record_version = 2;
/// The version byte of node metadata. It never changes, so that any release can
/// read a data directory's schema version.
inline constexpr char fact_version = 1;
inline constexpr std::size_t checksum_bytes = 4;

/// Builds a database value: a version byte, the fields and a checksum.
/// `fill(std::string&)` appends the fields.
template <class Fill>
std::string seal(Fill&& fill, char version = record_version) {
  std::string value;
  value.reserve(256); // enough for most rows
  value.push_back(version);
  fill(value);
  byte_writer{value}.u32(crc32c(value));
  return value;
}

/// Returns the fields of a value, or nullopt if its version or checksum is
/// wrong.
[[nodiscard]] inline std::optional<std::string_view>
unseal(std::string_view value, char version = record_version) {
  if (value.size() < 1 + checksum_bytes || value.front() != version)
    return std::nullopt;
  const auto sealed = value.substr(0, value.size() - checksum_bytes);
  if (byte_reader{value.substr(sealed.size())}.u32() != crc32c(sealed))
    return std::nullopt;
  return sealed.substr(1);
}

} // namespace caucus::storage
