// A private temporary directory that the destructor deletes.
#pragma once

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <string>
#include <system_error>

namespace caucus::cli {

class temporary_directory {
public:
  /// The path is `prefix` plus a random suffix. Throws std::system_error.
  explicit temporary_directory(const std::filesystem::path& prefix)
    : path_(prefix.string() + "-XXXXXX") {
    if (::mkdtemp(path_.data()) == nullptr)
      throw std::system_error{errno, std::generic_category(),
                              "cannot create " + path_};
  }
  ~temporary_directory() {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
    if (error)
      std::cerr << "caucus: cannot remove " << path_ << '\n';
  }
  temporary_directory(const temporary_directory&) = delete;
  temporary_directory& operator=(const temporary_directory&) = delete;

  [[nodiscard]] std::filesystem::path path() const { return path_; }

private:
  std::string path_;
};

} // namespace caucus::cli
