// Compares the file systems of a backup destination and the data directory.
#include "storage/backup/disk_reserve.hpp"

#include "storage/backup/watched_call.hpp"
#include "storage/files/store_url.hpp"

#include <sys/stat.h>

namespace caucus::backups {

bool is_on_same_disk(const std::string& url,
                     const std::filesystem::path& data) {
  struct stat of_data {};
  if (files::is_bucket(url) || ::stat(data.c_str(), &of_data) != 0)
    return false;
  for (std::filesystem::path path{url};; path = path.parent_path()) {
    struct stat found {};
    if (call_destination([&] { return ::stat(path.c_str(), &found); }) == 0)
      return found.st_dev == of_data.st_dev;
    if (!path.has_relative_path())
      return false;
  }
}

} // namespace caucus::backups
