// The bytes of one unfinished upload, on this node's disk.
#pragma once

#include "storage/files/digest.hpp"

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace caucus {

/// The file is never synced, so it means nothing after a restart.
///
/// Thread: one at a time.
class part_file {
public:
  /// `full_size`: the bytes of the complete upload.
  part_file(std::filesystem::path path, std::uint64_t full_size)
    : path_(std::move(path)), full_size_(full_size) {}

  [[nodiscard]] const std::filesystem::path& path() const noexcept {
    return path_;
  }

  /// Creates the file if needed. Blocks. Throws std::system_error, and then the
  /// bytes do not count.
  void append(std::string_view bytes);

  /// The hash of all appended bytes, as 64 hex digits.
  [[nodiscard]] std::string sha256() const { return hasher_.hex(); }

  /// 0 unless the file is a complete image that is small enough for an avatar.
  [[nodiscard]] std::uint64_t pixels() const noexcept { return pixels_; }

private:
  std::filesystem::path path_;
  std::uint64_t full_size_;
  std::uint64_t pixels_ = 0;
  files::sha256_hasher hasher_;
  std::uint64_t size_ = 0;
};

} // namespace caucus
