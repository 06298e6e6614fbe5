// The temporary file of one partial upload.
#pragma once

#include "storage/files/digest.hpp"

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace caucus {

/// The file is never synced, so it is discarded after a restart.
///
/// Not thread safe: use from one thread at a time.
class part_file {
public:
  /// `full_size` is the size of the complete upload, in bytes.
  part_file(std::filesystem::path path, std::uint64_t full_size)
    : path_(std::move(path)), full_size_(full_size) {}

  [[nodiscard]] const std::filesystem::path& path() const noexcept {
    return path_;
  }

  /// Appends `bytes`, creating the file if needed. Blocks. On failure, throws
  /// std::system_error and leaves the write offset and the hash unchanged.
  void append(std::string_view bytes);

  /// The hash of all appended bytes, as 64 hex digits.
  [[nodiscard]] std::string sha256() const { return hasher_.hex(); }

  /// The image's pixel count. 0 unless the file is a complete image of at most
  /// limits::avatar_bytes_max bytes.
  [[nodiscard]] std::uint64_t pixels() const noexcept { return pixels_; }

private:
  std::filesystem::path path_;
  std::uint64_t full_size_;
  std::uint64_t pixels_ = 0;
  files::sha256_hasher hasher_;
  std::uint64_t size_ = 0;
};

} // namespace caucus
