// Writes and hashes the pieces of an upload.
#include "actors/files/part_file.hpp"

#include "model/limits/files.hpp"
#include "support/file.hpp"
#include "support/image_header.hpp"

#include <fcntl.h>

namespace caucus {

void part_file::append(std::string_view bytes) {
  if (size_ == 0)
    std::filesystem::create_directories(path_.parent_path());
  // A file that somebody has deleted must not come back with a hole.
  const int flags = O_RDWR | O_CLOEXEC | (size_ == 0 ? O_CREAT : 0);
  const fd file{
    static_cast<int>(checked(::open(path_.c_str(), flags, 0600), "open"))};
  const auto begin = static_cast<off_t>(size_);
  checked(::lseek(file.raw(), begin, SEEK_SET), "lseek");
  write_all(file, bytes);
  // Only a hint. Without it the whole file goes to the disk at once in the end,
  // and the syncs of the log wait behind it.
  ::sync_file_range(file.raw(), begin, 0, SYNC_FILE_RANGE_WRITE);
  if (size_ + bytes.size() == full_size_
      && full_size_ <= limits::avatar_bytes_max) {
    // The header may have arrived in many pieces.
    std::string content(full_size_, '\0');
    checked(::pread(file.raw(), content.data(), content.size(), 0), "pread");
    pixels_ = read_image_header(content).value_or(image_header{}).pixels;
  }
  hasher_.add(bytes);
  size_ += bytes.size();
}

} // namespace caucus
