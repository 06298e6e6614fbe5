// Treats arbitrary text as a message's Markdown. Its plain text must be one
// line of valid UTF-8.
#include "net/markdown/plain_text.hpp"
#include "support/encoding/utf8.hpp"

#include <cstdlib>

using namespace caucus;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view source{reinterpret_cast<const char*>(data), size};
  if (!valid_utf8(source))
    return 0;
  for (const bool has_escapes : {false, true}) {
    const auto text
      = net::plain_text_of(source, {{{"ann", "@ann *A*"}}, has_escapes});
    if (!valid_utf8(text) || text.find('\n') != text.npos)
      std::abort();
  }
  return 0;
}
