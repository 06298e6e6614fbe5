// Reads the files in a zip archive, with libzip.
#include "cli/import/chat_export.hpp"

#include <memory>
#include <stdexcept>
#include <zip.h>

namespace caucus::cli {

namespace {

/// A small archive can contain a file that would fill the memory.
constexpr std::size_t file_bytes_max = 512 * 1024 * 1024;

std::string read_file(zip_t* archive, const std::string& name) {
  const std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file{
    zip_fopen(archive, name.c_str(), 0), zip_fclose};
  if (!file)
    throw std::runtime_error{"cannot read " + name
                             + " in the archive: " + zip_strerror(archive)};
  std::string result;
  std::string part(64 * 1024, '\0');
  for (;;) {
    const auto count = zip_fread(file.get(), part.data(), part.size());
    if (count < 0)
      throw std::runtime_error{name + " in the archive is damaged"};
    if (count == 0)
      return result;
    result.append(part, 0, static_cast<std::size_t>(count));
    if (result.size() > file_bytes_max)
      throw std::runtime_error{name + " in the archive is too large"};
  }
}

} // namespace

file_source open_zip(const std::string& path) {
  int code = 0;
  const std::shared_ptr<zip_t> archive{
    zip_open(path.c_str(), ZIP_RDONLY, &code), [](zip_t* open) {
      if (open != nullptr)
        zip_discard(open);
    }};
  if (!archive)
    throw std::runtime_error{"cannot open " + path + " as a zip archive"};
  file_source result;
  const auto count = zip_get_num_entries(archive.get(), 0);
  for (zip_int64_t i = 0; i < count; ++i)
    if (const auto* name
        = zip_get_name(archive.get(), static_cast<zip_uint64_t>(i), 0))
      result.names.emplace_back(name);
  result.read = [archive](const std::string& name) {
    return read_file(archive.get(), name);
  };
  return result;
}

} // namespace caucus::cli
