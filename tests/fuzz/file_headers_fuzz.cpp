// Treats arbitrary bytes as a header of an upload or a download, and as a
// file's name.
#include "net/transfer/file_headers.hpp"

#include <algorithm>
#include <cstdlib>

using namespace caucus;
using namespace caucus::net;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  (void)read_upload_metadata(text);
  (void)inline_type_of(text);
  for (const std::uint64_t file_size : {0U, 1U, 1000U})
    if (const auto range = read_range(text, file_size);
        range && (range->begin > range->end || range->end > file_size))
      std::abort();
  const auto header = content_disposition(false, text);
  if (std::ranges::count(header, '"') > 2
      || std::ranges::any_of(header, [](char c) { return c < ' ' || c > '~'; }))
    std::abort();
  return 0;
}
