// Opens the files that an export refers to. The export is untrusted, so its
// paths must not escape the export directory.
#pragma once

#include <functional>
#include <istream>
#include <memory>
#include <string>
#include <vector>

namespace caucus::cli {

/// Returns null if the export has no such file. May throw std::runtime_error.
using file_opener
  = std::function<std::unique_ptr<std::istream>(const std::string& path)>;

/// The files in and below a directory. By default there are none.
struct source_directory {
  file_opener open = [](const std::string&) { return nullptr; };
  /// Returns relative paths. Throws std::runtime_error.
  std::function<std::vector<std::string>()> list
    = [] { return std::vector<std::string>{}; };
};

/// Normalises a file name to NFC, because macOS stores "ü" decomposed.
[[nodiscard]] std::string compose_name(std::string_view name);

/// Opens only regular files inside `directory`, after resolving symlinks and
/// `..`.
[[nodiscard]] source_directory open_directory(const std::string& directory);

/// Removes the byte order mark that Windows editors put before UTF-8 text.
void remove_byte_order_mark(std::string& text);

/// Returns false at EOF. An overlong line is truncated to one byte over the
/// limit, so that the caller can detect it. Removes a byte order mark.
bool read_bounded_line(std::istream& file, std::string& line);

/// Returns `image/png` for `cat.PNG`. Covers the web client's media types.
[[nodiscard]] std::string guess_file_type(std::string_view name);

} // namespace caucus::cli
