// Treats arbitrary bytes as a header of an upload or a download, and as a
// file's name.
#include "net/transfer/file_headers.hpp"
#include "tests/fuzz/target.hpp"

#include <algorithm>

namespace caucus::file_headers_fuzz {

using namespace net;

FUZZ_TARGET(file_headers, text) {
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
}

} // namespace caucus::file_headers_fuzz
