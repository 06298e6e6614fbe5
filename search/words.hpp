// Cuts a text into the words by which a search finds it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::search {

struct word {
  /// Without case and accents. Its only ASCII bytes are a-z and 0-9.
  std::string folded{};
  /// Its bytes in the text: [start, end).
  std::uint32_t start = 0;
  std::uint32_t end = 0;
  /// `folded` ends with the first character of the next word.
  bool is_pair = false;
};

/// "Zoë's café" becomes {"zoe", "s", "cafe"}. In scripts without blanks a word
/// starts at each character: "去北京" becomes {"去北", "北京", "京"}.
[[nodiscard]] std::vector<word> split_words(std::string_view text);

} // namespace caucus::search
