// Low-level access to one directory or S3 bucket, with no cluster logic.
#pragma once

#include "model/files/store_layout.hpp"
#include "storage/files/file_store.hpp"
#include "support/outbound_proxy.hpp"
#include "support/synchronized.hpp"

#include <atomic>
#include <memory>
#include <vector>

namespace caucus::files {

[[nodiscard]] inline result failure(std::string problem) {
  return {outcome::failed, std::move(problem)};
}

/// What is known about old versions of deleted objects in a versioned bucket.
struct kept_versions {
  bool is_swept = true;        // false until a `version_sweep` has ended
  std::string sweep_problem{}; // why the last sweep has failed
  std::string cause{};         // why the bucket keeps some; empty if none
  bool is_locked = false;      // the cause is Object Lock
  std::uint64_t refusals = 0;  // counts all refused requests
};

/// Thread safe. `put`, `read` and `remove` work as those of `file_store`.
/// `remove` also deletes the object's old versions. If the bucket refuses that,
/// it succeeds nevertheless, and records the refusal in `kept`.
class object_store {
public:
  explicit object_store(std::string url) : url_(std::move(url)) {}
  virtual ~object_store() = default;

  [[nodiscard]] const std::string& url() const noexcept { return url_; }

  virtual result put(const std::string& name, const local_file& source) = 0;
  virtual result read(const std::string& name, std::uint64_t offset,
                      std::size_t length)
    = 0;
  virtual result remove(const std::string& name) = 0;

  /// Creates or replaces an object, atomically and durably. The name may
  /// contain slashes. Missing directories are created, but a missing bucket is
  /// not.
  virtual result write(const std::string& name, const std::string& text) = 0;

  /// Appends the names of the objects and subdirectories in `directory` that
  /// begin with `prefix`. `directory` is empty or ends with a slash, and need
  /// not exist. Fails if the names do not fit in memory.
  virtual result list(const std::string& directory, const std::string& prefix,
                      std::vector<std::string>& names)
    = 0;

  /// Appends one page of the deleted objects in `directory` that still have a
  /// version or a delete marker, the oldest first. Advances `cursor`.
  virtual result list_deleted(const std::string& /*directory*/,
                              version_cursor& /*cursor*/,
                              std::vector<std::string>& /*names*/) {
    return {};
  }

  /// Deletes all versions and delete markers of an object, except for its
  /// current content. Handles a refusal like `remove`.
  virtual result remove_old_versions(const std::string& /*name*/) { return {}; }

  [[nodiscard]] synchronized<kept_versions>& kept() noexcept { return kept_; }

private:
  std::string url_;
  synchronized<kept_versions> kept_;
};

using object_store_ptr = std::shared_ptr<object_store>;

/// The `open_*` functions do no I/O. Bucket requests fail once `stopping` is
/// set; the flag must outlive them.
[[nodiscard]] object_store_ptr open_directory(std::string path);
[[nodiscard]] object_store_ptr open_bucket(const store_access& access,
                                           const std::atomic<bool>& stopping,
                                           const outbound_proxy& proxy);
/// Opens a directory or bucket. S3 credentials come from the environment.
[[nodiscard]] object_store_ptr open_store(const std::string& url,
                                          const std::atomic<bool>& stopping,
                                          const outbound_proxy& proxy);

} // namespace caucus::files
