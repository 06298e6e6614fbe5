// Writes and finds the file with the address of a running node.
#include "apps/caucusd/data_directory/address_file.hpp"

#include <sys/file.h>

#include <cerrno>
#include <fcntl.h>
#include <system_error>
#include <unistd.h>

namespace caucus::node {

namespace {

std::filesystem::path file_in(const std::filesystem::path& data) {
  return data / "caucus.address";
}

std::string failure(const std::filesystem::path& file) {
  return file.string() + ": " + std::generic_category().message(errno);
}

} // namespace

expected<void> leave_address(const std::filesystem::path& data,
                             const std::string& url) {
  const auto path = file_in(data);
  const auto file = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0)
    return unexpected{failure(path)};
  // The file stays open: its lock shows that this process is alive.
  // `find_address` holds the lock only for a moment.
  if (::flock(file, LOCK_EX) != 0 || ::ftruncate(file, 0) != 0
      || ::pwrite(file, url.data(), url.size(), 0)
           != static_cast<ssize_t>(url.size())) {
    auto why = failure(path);
    ::close(file);
    return unexpected{why};
  }
  return {};
}

std::string reachable_host(const std::string& host) {
  if (host == "0.0.0.0")
    return "127.0.0.1";
  return host == "::" ? "::1" : host;
}

expected<std::string> find_address(const std::filesystem::path& data) {
  const auto path = file_in(data);
  const auto file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0)
    return unexpected{
      failure(path)
      + "; check that a node is running with this data directory"};
  const auto dead = ::flock(file, LOCK_SH | LOCK_NB) == 0;
  char bytes[512];
  const auto size = ::pread(file, bytes, sizeof bytes, 0);
  ::close(file);
  if (dead)
    return unexpected{"no node is running with the data directory "
                      + data.string()};
  if (size <= 0)
    return unexpected{"the node with the data directory " + data.string()
                      + " is still starting"};
  return std::string{bytes, static_cast<std::size_t>(size)};
}

} // namespace caucus::node
