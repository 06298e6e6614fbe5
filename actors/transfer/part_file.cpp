// Writes and hashes the pieces of an upload.
#include "actors/transfer/part_file.hpp"

#include "support/file.hpp"

#include <openssl/evp.h>

#include <fcntl.h>
#include <new>

namespace caucus {

part_file::part_file(std::filesystem::path path)
  : path_(std::move(path)), hash_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  if (!hash_ || EVP_DigestInit_ex(hash_.get(), EVP_sha256(), nullptr) != 1)
    throw std::bad_alloc{};
}

void part_file::append(std::string_view bytes) {
  if (size_ == 0)
    std::filesystem::create_directories(path_.parent_path());
  // A file that somebody has deleted must not come back with a hole.
  const int flags = O_WRONLY | O_CLOEXEC | (size_ == 0 ? O_CREAT : 0);
  const fd file{
    static_cast<int>(checked(::open(path_.c_str(), flags, 0600), "open"))};
  const auto begin = static_cast<off_t>(size_);
  checked(::lseek(file.raw(), begin, SEEK_SET), "lseek");
  write_all(file, bytes);
  // Only a hint. Without it the whole file goes to the disk at once in the end,
  // and the syncs of the log wait behind it.
  ::sync_file_range(file.raw(), begin, 0, SYNC_FILE_RANGE_WRITE);
  EVP_DigestUpdate(hash_.get(), bytes.data(), bytes.size());
  size_ += bytes.size();
}

std::string part_file::sha256() const {
  const decltype(hash_) copy{EVP_MD_CTX_new(), EVP_MD_CTX_free};
  unsigned char digest[32];
  if (!copy || EVP_MD_CTX_copy_ex(copy.get(), hash_.get()) != 1
      || EVP_DigestFinal_ex(copy.get(), digest, nullptr) != 1)
    throw std::bad_alloc{};
  return {std::begin(digest), std::end(digest)};
}

} // namespace caucus
