// An RAII file descriptor, and simple file I/O helpers.
#pragma once

#include <cerrno>
#include <fstream>
#include <iterator>
#include <string>
#include <string_view>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace caucus {

/// Owns a file descriptor. Can be moved, but not copied.
class fd {
public:
  fd() = default;
  explicit fd(int raw) noexcept : raw_(raw) {}
  fd(fd&& other) noexcept : raw_(std::exchange(other.raw_, -1)) {}
  fd& operator=(fd&& other) noexcept {
    std::swap(raw_, other.raw_);
    return *this;
  }
  ~fd() {
    if (raw_ >= 0)
      ::close(raw_);
  }

  [[nodiscard]] int raw() const noexcept { return raw_; }

private:
  int raw_ = -1;
};

/// Returns the result of a system call, or throws its errno as system_error.
inline long checked(long result, const char* call) {
  if (result < 0)
    throw std::system_error{errno, std::generic_category(), call};
  return result;
}

/// Writes all bytes, continuing after short writes. Throws std::system_error.
inline void write_all(const fd& file, std::string_view bytes) {
  while (!bytes.empty())
    bytes.remove_prefix(static_cast<std::size_t>(
      checked(::write(file.raw(), bytes.data(), bytes.size()), "write")));
}

/// Returns the file's content, or an empty string if it cannot be opened.
[[nodiscard]] inline std::string read_whole_file(const std::string& path) {
  std::ifstream in{path, std::ios::binary};
  return {std::istreambuf_iterator<char>{in}, {}};
}

} // namespace caucus
