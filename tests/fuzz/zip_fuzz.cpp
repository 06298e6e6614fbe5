// Treats arbitrary bytes as a zip archive. Its files must stay within the size
// limit.
#include "apps/caucus/import/chat_export.hpp"
#include "model/limits/imports.hpp"
#include "tests/fuzz/target.hpp"

#include <sys/mman.h>

#include <fstream>
#include <stdexcept>

namespace caucus::zip_fuzz {

FUZZ_TARGET(zip, input) {
  static const auto path
    = "/proc/self/fd/" + std::to_string(memfd_create("archive", 0));
  std::ofstream{path, std::ios::binary} << input;
  std::uint64_t bytes = 0;
  try {
    const auto files = cli::open_zip(path);
    for (std::size_t file = 0; file < files.names.size(); ++file)
      bytes += files.read(file).size();
    // Not a bug: the reader rejects an invalid archive by throwing.
  } catch (const std::runtime_error&) {
  }
  if (bytes > input.size() * limits::archive_expansion_max
                + limits::archive_extra_bytes_max)
    std::abort();
}

} // namespace caucus::zip_fuzz
