// Treats arbitrary bytes as a file name and as a search query. A text must
// match itself, and no index term may contain ASCII punctuation, such as `*`.
#include "model/limits/search.hpp"
#include "storage/search/pattern.hpp"

#include <cctype>
#include <cstdlib>

using namespace caucus;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string text{reinterpret_cast<const char*>(data),
                         std::min(size, limits::search_text_bytes_max)};
  message_entry message{.body = "{}"};
  message.files.emplace_back().name = text;
  const conv_entry entry{.content = message};
  const search::pattern wanted{text, {}};
  const auto places
    = wanted.match(entry).value_or(std::vector<frame::match_place>{});
  if (places.empty() != wanted.terms().empty())
    std::abort();
  for (const auto& place : places)
    if (place.start >= place.end || place.end > text.size())
      std::abort();
  for (const auto& term : search::terms_of(entry))
    for (const unsigned char byte : term)
      if (byte < 0x80 && !std::islower(byte) && !std::isdigit(byte))
        std::abort();
  return 0;
}
