// Treats arbitrary bytes as a file name, a search query and an index segment.
// A text must match itself, also in a segment, and no index term may contain
// ASCII punctuation, such as `*`.
#include "model/limits/search.hpp"
#include "storage/search/pattern.hpp"
#include "storage/search/segment.hpp"
#include "tests/fuzz/target.hpp"

#include <cctype>

namespace caucus::search_fuzz {

/// Queries and merges a segment. Returns the number of matches.
std::size_t read_segment(const std::vector<std::string>& blocks,
                         const std::vector<std::string>& terms) {
  const search::segment_reader reader{
    {}, blocks.size(), [&](std::size_t number) { return blocks.at(number); }};
  search::segment_builder merged;
  merged.add(reader);
  if (std::move(merged).encode({}, 32).empty())
    std::abort();
  return reader.find(terms, {}).size();
}

FUZZ_TARGET(search, input) {
  const std::string text{input.substr(0, limits::search_text_bytes_max)};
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
  search::segment_builder segment;
  segment.add({1, message_seq{1}}, search::terms_of(entry));
  if (read_segment(std::move(segment).encode({}, 32), search::terms_of(entry))
      != 1)
    std::abort();
  read_segment({text}, {"*"});
  read_segment({text, text.substr(text.size() / 2), text}, {"w*", "f"});
}

} // namespace caucus::search_fuzz
