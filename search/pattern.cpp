// Decides whether a message matches a search, and where.
#include "search/pattern.hpp"

#include "model/limits/search.hpp"
#include "net/encoding/json_view.hpp"

#include <algorithm>
#include <span>

namespace caucus::search {

namespace {

/// The text, and then the name of each file. Empty for open messages, and for
/// other kinds of entries.
std::vector<std::string> searchable_texts(const conv_entry& entry) {
  const auto* message = entry.as<message_entry>();
  if (message == nullptr || message->is_open())
    return {};
  std::vector texts{net::json_view::parse(message->body)["text"].text()};
  for (const auto& file : message->files)
    texts.push_back(file.name);
  return texts;
}

// The first letter keeps words and authors apart.
std::string word_term(const std::string& folded) {
  return std::string{'w'}.append(folded, 0, limits::search_term_bytes_max);
}

std::string author_term(const user_id& author) {
  return 'u' + std::to_string(stable_hash(author.value()) % 1'000'000);
}

bool begins_with_phrase(std::span<const word> words,
                        const std::vector<std::string>& phrase) {
  return phrase.size() <= words.size()
         && std::equal(phrase.begin(), phrase.end(), words.begin(),
                       [](const std::string& wanted, const word& found) {
                         return found.folded.starts_with(wanted);
                       });
}

/// Joins places that overlap or touch. They must come in their order.
void add_place(std::vector<frame::match_place>& places,
               const frame::match_place& place) {
  if (!places.empty() && places.back().file == place.file
      && places.back().end >= place.start)
    places.back().end = std::max(places.back().end, place.end);
  else if (places.size() < limits::match_places_max)
    places.push_back(place);
}

} // namespace

std::vector<std::string> terms_of(const conv_entry& entry) {
  std::vector<std::string> terms;
  for (const auto& text : searchable_texts(entry))
    for (const auto& found : split_words(text))
      terms.push_back(word_term(found.folded));
  if (!terms.empty())
    terms.push_back(author_term(entry.from));
  return terms;
}

pattern::pattern(std::string_view text, user_id from) : from_(std::move(from)) {
  bool continues = false;
  for (const auto& wanted : split_words(text)) {
    if (!continues)
      phrases_.emplace_back();
    phrases_.back().push_back(wanted.folded);
    ++word_count_;
    if (!continues || wanted.is_pair) // else the pair before includes it
      terms_.push_back(word_term(wanted.folded));
    continues = wanted.is_pair;
  }
  // Long words are rare, so they exclude the most messages.
  std::ranges::stable_sort(terms_, [](const auto& left, const auto& right) {
    return left.size() > right.size();
  });
  terms_.resize(std::min(terms_.size(), limits::search_terms_max));
  if (!terms_.empty() && !from_.value().empty())
    terms_.push_back(author_term(from_));
}

std::vector<frame::match_place> pattern::match(const conv_entry& entry,
                                               reading* work) const {
  constexpr std::size_t comparisons_per_row = 128;
  if (!from_.value().empty() && entry.from != from_)
    return {};
  std::vector<frame::match_place> places;
  std::vector<bool> is_found(phrases_.size());
  std::optional<std::uint32_t> file;
  for (const auto& text : searchable_texts(entry)) {
    const auto words = split_words(text);
    if (work != nullptr)
      work->rows += words.size() * word_count_ / comparisons_per_row;
    for (std::span rest{words}; !rest.empty(); rest = rest.subspan(1))
      for (std::size_t i = 0; i < phrases_.size(); ++i)
        if (begins_with_phrase(rest, phrases_[i])) {
          is_found[i] = true;
          add_place(places,
                    {rest[0].start, rest[phrases_[i].size() - 1].end, file});
        }
    file = file ? *file + 1 : 0;
  }
  if (std::find(is_found.begin(), is_found.end(), false) != is_found.end())
    return {};
  return places;
}

} // namespace caucus::search
