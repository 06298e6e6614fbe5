// Reads ranges of uploads for downloads, and returns only verified bytes.
#pragma once

#include "storage/files/guarded_store.hpp"

#include <list>
#include <set>

namespace caucus::files {

/// A range that is not empty, and lies within the upload.
struct upload_range {
  std::string name;
  std::uint64_t size = 0; // of the whole upload
  std::uint64_t offset = 0;
  std::size_t length = 0;
};

/// Reads only the blocks that a range overlaps. It verifies the whole file only
/// if the block checksums are missing or do not match, or if the file is in the
/// store's `damage_record`. Blocking and thread safe.
class checked_reader {
public:
  checked_reader(std::shared_ptr<guarded_store> store,
                 std::function<mono_ms()> now)
    : store_(std::move(store)), now_(std::move(now)) {}

  /// Returns the whole range or an error. Records a `damaged` file.
  result read(const upload_range& range);

private:
  using checksums_ptr = std::shared_ptr<const std::string>;
  class verification_turn;

  /// These functions return `damaged` if the bytes cannot be verified.
  result read_verified(const upload_range& range, checksums_ptr checksums);
  result read_small(const upload_range& range);
  result read_blocks(const upload_range& range, const std::string& checksums);
  result check_size(const upload_range& range);
  result verify_whole(const upload_range& range, checksums_ptr& checksums);

  [[nodiscard]] checksums_ptr load_checksums(const upload_range& range);
  [[nodiscard]] checksums_ptr find_cached(const std::string& name);
  checksums_ptr cache(const std::string& name, std::string checksums);

  std::shared_ptr<guarded_store> store_;
  std::function<mono_ms()> now_;
  std::mutex mutex_;
  std::condition_variable verified_;
  std::set<std::string> verifying_;
  /// By object name. The most recently used are first.
  std::list<std::pair<std::string, checksums_ptr>> cached_;
};

} // namespace caucus::files
