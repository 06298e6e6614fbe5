// Fixed-width integer encoding for checksums, storage keys, and the few formats
// that do not use support/codec.hpp.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace caucus {

/// Immutable bytes that several owners share without a copy.
using shared_bytes = std::shared_ptr<const std::string>;

/// Appends the lowest `size` bytes of `value`, the most significant one first.
inline void append_big_endian(std::string& out, std::uint64_t value,
                              std::size_t size) {
  while (size-- > 0)
    out.push_back(static_cast<char>(value >> (8 * size)));
}

/// Reads a number of at most eight bytes.
[[nodiscard]] inline std::uint64_t
read_big_endian(std::string_view bytes) noexcept {
  std::uint64_t value = 0;
  for (const unsigned char byte : bytes)
    value = value << 8 | byte;
  return value;
}

/// Appends little-endian fields to a string that the caller owns.
class byte_writer {
public:
  explicit byte_writer(std::string& out) : out_(out) {}

  void u8(std::uint8_t value) { out_.push_back(static_cast<char>(value)); }
  void u32(std::uint32_t value) { fixed(value); }
  void u64(std::uint64_t value) { fixed(value); }

  /// Writes a length (u32) and the bytes.
  void bytes(std::string_view value) {
    u32(static_cast<std::uint32_t>(value.size()));
    out_.append(value);
  }

private:
  template <class Int>
  void fixed(Int value) {
    char raw[sizeof(Int)];
    for (auto& byte : raw) {
      byte = static_cast<char>(value & 0xff);
      value >>= 8;
    }
    out_.append(raw, sizeof raw);
  }

  std::string& out_;
};

/// Reads the output of `byte_writer`. After a read past the end, `ok` is false
/// and all further fields are zero or empty, so callers need only one final
/// check.
class byte_reader {
public:
  explicit byte_reader(std::string_view from) : rest_(from) {}

  std::uint8_t u8() { return fixed<std::uint8_t>(); }
  std::uint32_t u32() { return fixed<std::uint32_t>(); }
  std::uint64_t u64() { return fixed<std::uint64_t>(); }

  /// Reads a length (u32) and the bytes. The result is a view into the input.
  std::string_view bytes() {
    std::size_t size = u32();
    if (size > rest_.size()) {
      fail();
      return {};
    }
    auto result = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return result;
  }

  [[nodiscard]] bool ok() const noexcept { return ok_; }
  /// Whether every field was valid and no input is left.
  [[nodiscard]] bool done() const noexcept { return ok_ && rest_.empty(); }

private:
  void fail() {
    ok_ = false;
    rest_ = {};
  }

  template <class Int>
  Int fixed() {
    if (rest_.size() < sizeof(Int)) {
      fail();
      return 0;
    }
    std::uint64_t value = 0;
    for (std::size_t i = sizeof(Int); i-- > 0;)
      value = (value << 8) | static_cast<unsigned char>(rest_[i]);
    rest_.remove_prefix(sizeof(Int));
    return static_cast<Int>(value);
  }

  std::string_view rest_;
  bool ok_ = true;
};

} // namespace caucus
