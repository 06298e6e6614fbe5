// Writes and hashes the chunks of an upload.
#include "actors/files/part_file.hpp"

#include "model/limits/files.hpp"
#include "support/file.hpp"
#include "support/image_header.hpp"

#include <fcntl.h>

namespace caucus {

void part_file::append(std::string_view bytes) {
  if (size_ == 0)
    std::filesystem::create_directories(path_.parent_path());
  // Create only at offset 0: recreating a deleted file would leave a hole in
  // it.
  const int flags = O_RDWR | O_CLOEXEC | (size_ == 0 ? O_CREAT : 0);
  const fd file{
    static_cast<int>(checked(::open(path_.c_str(), flags, 0600), "open"))};
  const auto begin = static_cast<off_t>(size_);
  checked(::lseek(file.raw(), begin, SEEK_SET), "lseek");
  write_all(file, bytes);
  // Start writeback early (best effort). Otherwise the whole file is flushed at
  // once at the end, which stalls the fsyncs of the Raft log.
  ::sync_file_range(file.raw(), begin, 0, SYNC_FILE_RANGE_WRITE);
  if (size_ + bytes.size() == full_size_
      && full_size_ <= limits::avatar_bytes_max) {
    // Reread the file, because the image header may span several chunks.
    std::string content(full_size_, '\0');
    checked(::pread(file.raw(), content.data(), content.size(), 0), "pread");
    pixels_ = read_image_header(content).value_or(image_header{}).pixels;
  }
  hasher_.add(bytes);
  size_ += bytes.size();
}

} // namespace caucus
