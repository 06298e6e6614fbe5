// Detects that a disk has lost data which it had reported as synced.
#include "storage/rocks/sync_mark.hpp"

#include "support/bytes.hpp"

#include <fcntl.h>
#include <unistd.h>

namespace caucus::storage {

std::uint64_t sync_mark::open(const std::filesystem::path& dir) {
  file_
    = fd{::open((dir / file_name).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)};
  row_.resize(2 * sizeof(std::uint64_t));
  if (file_.raw() < 0 || ::pread(file_.raw(), row_.data(), row_.size(), 0) <= 0)
    return 0;
  byte_reader row{row_};
  const auto sequence = row.u64();
  return row.u64() == ~sequence ? sequence : 0;
}

void sync_mark::write(std::uint64_t sequence) {
  written_ = sequence;
  row_.clear();
  byte_writer row{row_};
  row.u64(sequence);
  row.u64(~sequence); // detects a torn write
  // Ignore write errors: the previous number is still a valid lower bound.
  if (file_.raw() >= 0)
    (void)!::pwrite(file_.raw(), row_.data(), row_.size(), 0);
}

} // namespace caucus::storage
