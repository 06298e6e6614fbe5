// The bytes of one unfinished upload, on this node's disk.
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace caucus {

/// The file is never synced, so it means nothing after a restart.
///
/// Thread: one at a time.
class part_file {
public:
  explicit part_file(std::filesystem::path path);

  [[nodiscard]] const std::filesystem::path& path() const noexcept {
    return path_;
  }

  /// Creates the file if needed. Blocks. Throws std::system_error, and then the
  /// bytes do not count.
  void append(std::string_view bytes);

  /// The 32 bytes of the SHA-256 of all that was appended.
  [[nodiscard]] std::string sha256() const;

private:
  std::filesystem::path path_;
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> hash_;
  std::uint64_t size_ = 0;
};

} // namespace caucus
