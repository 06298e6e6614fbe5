// Recognises data directories by their files, because no node knows the paths
// of the other nodes' directories.
#include "storage/files/data_directory_search.hpp"

#include "storage/files/store_url.hpp"

#include <sys/stat.h>

#include <fcntl.h>

namespace caucus::files {

namespace {

/// Before Linux 5.8, this misses a bind mount from the same file system.
bool is_mount_point(const std::filesystem::path& path) {
  struct statx own {};
  struct statx parent {};
  return ::statx(AT_FDCWD, path.c_str(), 0, 0, &own) == 0
         && ::statx(AT_FDCWD, path.parent_path().c_str(), 0, 0, &parent) == 0
         && ((own.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0
             || own.stx_dev_major != parent.stx_dev_major
             || own.stx_dev_minor != parent.stx_dev_minor);
}

} // namespace

bool is_data_directory(const std::filesystem::path& directory) {
  std::error_code error;
  return std::filesystem::exists(directory / "db" / "CURRENT", error)
         && std::filesystem::exists(directory / "token.key", error);
}

std::optional<std::filesystem::path>
find_enclosing_data_directory(const std::string& url) {
  if (url.empty() || is_bucket(url))
    return std::nullopt;
  std::error_code error;
  for (auto path = std::filesystem::weakly_canonical(url, error);
       path.has_relative_path(); path = path.parent_path()) {
    if (is_data_directory(path))
      return path;
    if (is_mount_point(path))
      break;
  }
  return std::nullopt;
}

} // namespace caucus::files
