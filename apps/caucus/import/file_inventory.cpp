// Tracks which files of an export an import has used.
#include "apps/caucus/import/file_inventory.hpp"

#include "apps/caucus/import/source_files.hpp"

#include <filesystem>

namespace caucus::cli {

namespace {

/// A record may spell a path differently than the file system does.
std::string normalise_path(const std::string& path) {
  return compose_name(std::filesystem::path{path}.lexically_normal().string());
}

bool is_system_metadata(const std::string& path) {
  const auto name = path.substr(path.rfind('/') + 1);
  return name.starts_with("._") || name == ".DS_Store" || name == "Thumbs.db"
         || name == "desktop.ini";
}

} // namespace

bool file_inventory::add(const std::string& path) {
  if (path.ends_with('/'))
    return false;
  const bool is_metadata = is_system_metadata(path);
  unclaimed_[normalise_path(path)]
    = is_metadata ? "metadata of macOS or Windows" : "";
  return !is_metadata;
}

void file_inventory::claim(const std::string& path) {
  unclaimed_.erase(normalise_path(path));
}

void file_inventory::skip(const std::string& path, std::string_view reason) {
  if (const auto file = unclaimed_.find(normalise_path(path));
      file != unclaimed_.end())
    file->second = reason;
}

std::map<std::string, std::vector<std::string>>
file_inventory::list_skipped() const {
  std::map<std::string, std::vector<std::string>> paths;
  for (const auto& [path, reason] : unclaimed_)
    if (!reason.empty())
      paths[reason].push_back(path);
  return paths;
}

std::vector<std::string> file_inventory::list_unread() const {
  std::vector<std::string> paths;
  for (const auto& [path, reason] : unclaimed_)
    if (reason.empty())
      paths.push_back(path);
  return paths;
}

} // namespace caucus::cli
