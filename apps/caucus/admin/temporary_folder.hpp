// A private temporary directory that the destructor deletes.
#pragma once

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <string>
#include <system_error>

namespace caucus::cli {

class temporary_folder {
public:
  /// The path is `prefix` plus a random suffix. Throws std::system_error.
  explicit temporary_folder(const std::filesystem::path& prefix)
    : path_(prefix.string() + "-XXXXXX") {
    if (::mkdtemp(path_.data()) == nullptr)
      throw std::system_error{errno, std::generic_category(),
                              "cannot create " + path_};
  }
  ~temporary_folder() {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
    if (error)
      std::cerr << "caucus: cannot remove " << path_ << '\n';
  }
  temporary_folder(const temporary_folder&) = delete;
  temporary_folder& operator=(const temporary_folder&) = delete;

  [[nodiscard]] std::filesystem::path path() const { return path_; }

private:
  std::string path_;
};

} // namespace caucus::cli
