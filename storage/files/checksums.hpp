// Verifies uploads. An object's name holds the SHA-256 of the whole file. A
// large upload also has a second object with a checksum for each block, so that
// a range can be verified alone. That object is derived data: it is recomputed
// whenever it is missing or does not match.
#pragma once

#include "storage/files/digest.hpp"

#include <functional>

namespace caucus::files {

/// Followed by the upload's object name.
inline constexpr const char* checksums_prefix = "checksums-";

/// The checksums of consecutive blocks of the object `name`. `bytes` starts at
/// the block boundary `offset`.
[[nodiscard]] std::string checksum_blocks(std::string_view name,
                                          std::uint64_t offset,
                                          std::string_view bytes);

/// The size of all block checksums of a file of `size` bytes.
[[nodiscard]] std::uint64_t count_checksum_bytes(std::uint64_t size) noexcept;

[[nodiscard]] result damaged_object(const std::string& name);

/// Reads like `file_store::read`, from one file.
using range_reader
  = std::function<result(std::uint64_t offset, std::size_t length)>;

/// Reads the object `name` of a `file_store` or an `object_store`.
template <class Store>
[[nodiscard]] range_reader make_reader(Store& store, std::string name) {
  return
    [&store, name = std::move(name)](std::uint64_t offset, std::size_t length) {
      return store.read(name, offset, length);
    };
}

/// Compares a whole file with the hash in `name`, and computes its block
/// checksums. Blocks, and is not thread safe.
class file_verifier {
public:
  file_verifier(std::string name, range_reader read)
    : name_(std::move(name)), read_(std::move(read)) {}

  /// Reads up to limits::verify_step_bytes. Returns a read's error, or
  /// `damaged` at the end of a file whose hash differs.
  result step();
  /// Runs all remaining steps.
  result finish();

  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  [[nodiscard]] bool is_done() const noexcept { return is_done_; }
  [[nodiscard]] std::uint64_t bytes_read() const noexcept { return offset_; }
  /// Empty unless the file is intact and larger than
  /// limits::small_upload_bytes.
  [[nodiscard]] std::string checksums() const;

private:
  std::string name_;
  range_reader read_;
  sha256_hasher hasher_;
  std::string checksums_;
  std::uint64_t offset_ = 0;
  bool is_done_ = false;
  bool is_intact_ = false;
};

} // namespace caucus::files
