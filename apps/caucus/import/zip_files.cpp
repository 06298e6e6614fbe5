// Reads a zip archive with libzip. Sizes are checked before unpacking, to
// protect against zip bombs.
#include "apps/caucus/import/chat_export.hpp"
#include "model/limits.hpp"
#include "model/limits/imports.hpp"

#include <filesystem>
#include <memory>
#include <stdexcept>
#include <zip.h>

namespace caucus::cli {

namespace {

/// The size that the archive declares. `unpack_file` checks that it is true.
std::uint64_t declared_size(zip_t* archive, std::size_t index) {
  zip_stat_t about;
  return zip_stat_index(archive, index, 0, &about) == 0 ? about.size : 0;
}

std::string unpack_file(zip_t* archive, std::size_t index) {
  const auto size = declared_size(archive, index);
  if (size > limits::export_file_bytes_max)
    throw std::runtime_error{"larger than 256 MiB"};
  const std::unique_ptr<zip_file_t, int (*)(zip_file_t*)> file{
    zip_fopen_index(archive, index, 0), zip_fclose};
  if (!file)
    throw std::runtime_error{zip_strerror(archive)};
  // The extra byte lets the loop read to EOF, where libzip verifies the
  // checksum.
  std::string content(size + 1, '\0');
  std::size_t filled = 0;
  for (zip_int64_t count = 1; count != 0;) {
    count = zip_fread(file.get(), &content[filled], content.size() - filled);
    filled += static_cast<std::size_t>(std::max<zip_int64_t>(count, 0));
    if (count < 0 || filled > size)
      throw std::runtime_error{"damaged"};
  }
  content.resize(filled);
  return content;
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
  auto bytes_left
    = std::filesystem::file_size(path) * limits::archive_expansion_max
      + limits::archive_extra_bytes_max;
  file_source result;
  const auto count
    = static_cast<std::size_t>(zip_get_num_entries(archive.get(), 0));
  for (std::size_t index = 0; index < count; ++index) {
    const auto* name = zip_get_name(archive.get(), index, 0);
    result.names.emplace_back(name == nullptr ? "" : name);
    const auto size = declared_size(archive.get(), index);
    if (size > bytes_left)
      throw std::runtime_error{
        "cannot read "
        + make_label(result.names.back(), limits::title_bytes_max)
        + ": the files are more than "
        + std::to_string(limits::archive_expansion_max)
        + " times as large as the archive. If you trust it, pack them again "
          "with `zip -0`"};
    bytes_left -= size;
  }
  result.read = [archive](std::size_t index) {
    return unpack_file(archive.get(), index);
  };
  return result;
}

} // namespace caucus::cli
