// Compresses each backup object into one Zstandard frame.
#include "storage/backup/compression.hpp"

#include "support/memory_guard.hpp"

#include <stdexcept>
#include <zstd.h>

namespace caucus::backups {

std::string compress(std::string_view bytes) {
  require_memory(bytes.size());
  std::string frame(ZSTD_compressBound(bytes.size()), '\0');
  const auto size = ZSTD_compress(frame.data(), frame.size(), bytes.data(),
                                  bytes.size(), ZSTD_CLEVEL_DEFAULT);
  if (ZSTD_isError(size) != 0)
    throw std::runtime_error{std::string{"cannot compress: "}
                             + ZSTD_getErrorName(size)};
  frame.resize(size);
  return frame;
}

std::optional<std::string> decompress(std::string_view frame,
                                      std::size_t bytes_max) {
  const auto size = ZSTD_getFrameContentSize(frame.data(), frame.size());
  if (size > bytes_max) // includes the codes for "unknown" and "error"
    return std::nullopt;
  require_memory(size);
  std::string bytes(size, '\0');
  if (ZSTD_decompress(bytes.data(), size, frame.data(), frame.size()) != size)
    return std::nullopt;
  return bytes;
}

} // namespace caucus::backups
