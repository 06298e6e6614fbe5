// Prevents two nodes from using the same data directory.
#include "storage/rocks/directory_lock.hpp"

#include <sys/file.h>

#include <cerrno>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>

namespace caucus::storage {

namespace {

constexpr const char* lock_file_name = "caucus.lock";

// The process id in the lock file, or empty if the lock's holder has not
// written it yet.
std::string holder_of(int file) {
  char digits[32];
  auto size = ::pread(file, digits, sizeof digits, 0);
  return size > 0 ? std::string{digits, static_cast<std::size_t>(size)}
                  : std::string{};
}

} // namespace

expected<void, directory_lock::failure>
directory_lock::take(const std::filesystem::path& dir) {
  std::error_code error;
  std::filesystem::create_directories(dir, error);
  if (error && !std::filesystem::is_directory(dir))
    return unexpected{failure{.detail = error.message()}};
  const auto fail = [] {
    return unexpected{
      failure{.detail = std::generic_category().message(errno)}};
  };
  const auto name = dir / lock_file_name;
  // O_NOFOLLOW prevents a symlink attack: this file is overwritten, possibly by
  // root in another user's directory.
  file_
    = fd{::open(name.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600)};
  if (file_.raw() < 0)
    return fail();
  if (::flock(file_.raw(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK)
      return fail();
    return unexpected{
      failure{.is_held = true, .detail = holder_of(file_.raw())}};
  }
  const auto pid = std::to_string(::getpid());
  if (::ftruncate(file_.raw(), 0) != 0
      || ::pwrite(file_.raw(), pid.data(), pid.size(), 0)
           != static_cast<ssize_t>(pid.size()))
    return fail();
  return {};
}

bool directory_lock::was_taken(const std::filesystem::path& dir) {
  std::error_code error;
  return std::filesystem::exists(dir / lock_file_name, error);
}

} // namespace caucus::storage
