// Treats any bytes as the text of a search. Its words must lie inside the text,
// and must have no character that means something to FTS5.
#include "search/words.hpp"

#include <cctype>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  for (const auto& word : caucus::search::split_words(text)) {
    if (word.folded.empty() || word.start >= word.end || word.end > size)
      std::abort();
    for (const unsigned char byte : word.folded)
      if (byte < 0x80 && !std::islower(byte) && !std::isdigit(byte))
        std::abort();
  }
  return 0;
}
