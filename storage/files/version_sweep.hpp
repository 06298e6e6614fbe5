// Finds the deleted objects of which a bucket still has old versions. They
// remain after a refusal, a crash, or a deletion by release 1.2 or older.
#pragma once

#include "storage/files/directory_store.hpp"
#include "storage/files/object_store.hpp"

#include <optional>

namespace caucus::files {

/// Sweeps one directory, without its subdirectories. The caller decides which
/// objects to remove: if somebody else has deleted an object that is still in
/// use, its old version may be the last copy. Blocks, and is not thread safe.
class version_sweep {
public:
  version_sweep(object_store_ptr store, std::string directory)
    : store_(std::move(store)), directory_(std::move(directory)) {}

  [[nodiscard]] bool has_more_pages() const noexcept { return has_more_; }
  result list_next_page();

  /// The page's next deleted object, relative to the directory.
  [[nodiscard]] std::optional<std::string> take_name();
  /// Deletes that object's versions. A refusal is recorded in the store.
  result remove(const std::string& name);

  /// Runs the whole sweep, and removes the objects that `is_unused` selects.
  result run(const object_filter& is_unused);

private:
  object_store_ptr store_;
  std::string directory_;
  version_cursor cursor_;
  bool has_more_ = true;
  std::vector<std::string> names_; // the last is taken next
  std::size_t page_refusals_ = 0;
};

/// Call this after sweeping all directories of a store, with the number of
/// refusals from before. Clears the store's `cause` if there was no new one.
void finish_sweep(object_store& store, std::uint64_t refusals_at_start);

} // namespace caucus::files
