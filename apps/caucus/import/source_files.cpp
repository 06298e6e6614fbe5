// Reads the files in an export directory.
#include "apps/caucus/import/source_files.hpp"

#include "model/limits/imports.hpp"
#include "support/encoding/utf8.hpp"

#include <filesystem>
#include <fstream>
#include <locale>
#include <map>

namespace caucus::cli {

namespace {

/// Returns `path`, or a file whose name differs only in Unicode normalisation.
std::filesystem::path find_any_form(const std::filesystem::path& path) {
  std::error_code error;
  if (std::filesystem::exists(path, error))
    return path;
  const auto wanted = compose_name(path.filename().string());
  for (const auto& entry :
       std::filesystem::directory_iterator{path.parent_path(), error})
    if (compose_name(entry.path().filename().string()) == wanted)
      return entry.path();
  return path;
}

} // namespace

std::string compose_name(std::string_view name) {
  return valid_utf8(name) ? composed_form(name) : std::string{name};
}

file_opener open_directory(const std::string& directory) {
  const auto root
    = std::filesystem::weakly_canonical(std::filesystem::absolute(directory))
      / "";
  return [root](const std::string& path) -> std::unique_ptr<std::istream> {
    std::error_code error;
    const auto real
      = std::filesystem::canonical(find_any_form(root / path), error);
    if (error || path.find('\0') != path.npos
        || !real.native().starts_with(root.native())
        || !std::filesystem::is_regular_file(real, error))
      return nullptr;
    auto file = std::make_unique<std::ifstream>(real, std::ios::binary);
    return *file ? std::move(file) : nullptr;
  };
}

bool read_bounded_line(std::istream& file, std::string& line) {
  line.clear();
  for (auto next = file.rdbuf()->sbumpc(); next != '\n';
       next = file.rdbuf()->sbumpc()) {
    if (next == std::istream::traits_type::eof())
      return !line.empty();
    if (line.size() <= limits::export_file_bytes_max)
      line += static_cast<char>(next);
  }
  return true;
}

std::string guess_file_type(std::string_view name) {
  static const std::map<std::string, std::string> types{
    {"avif", "image/avif"},     {"gif", "image/gif"},  {"jpeg", "image/jpeg"},
    {"jpg", "image/jpeg"},      {"png", "image/png"},  {"webp", "image/webp"},
    {"mov", "video/quicktime"}, {"mp4", "video/mp4"},  {"webm", "video/webm"},
    {"m4a", "audio/mp4"},       {"mp3", "audio/mpeg"}, {"ogg", "audio/ogg"},
    {"wav", "audio/wav"}};
  std::string extension{name.substr(name.rfind('.') + 1)};
  for (char& letter : extension)
    letter = std::tolower(letter, std::locale::classic());
  const auto type = types.find(extension);
  return type == types.end() ? "application/octet-stream" : type->second;
}

} // namespace caucus::cli
