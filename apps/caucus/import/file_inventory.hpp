// Accounts for every file of an export. A file that the reader neither claims
// nor skips by design fails the import, so no format change can lose data
// silently.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli {

class file_inventory {
public:
  /// Adds a file of the export. Returns false if the reader can ignore it: a
  /// directory, or an operating system's metadata.
  bool add(const std::string& path);

  /// The import has read the file, or a record that refers to it. The import
  /// summary reports the outcome of that record. Ignores unknown paths.
  void claim(const std::string& path);

  /// Leaves the file out by design, unless it is also claimed.
  void skip(const std::string& path, std::string_view reason);

  /// The paths that were skipped by design, by reason.
  [[nodiscard]] std::map<std::string, std::vector<std::string>>
  list_skipped() const;

  /// The paths that were neither claimed nor skipped.
  [[nodiscard]] std::vector<std::string> list_unread() const;

private:
  /// The unclaimed files, each with the reason to skip it, if there is one.
  std::map<std::string, std::string> unclaimed_;
};

} // namespace caucus::cli
