// Decides whether a message matches a search, and where.
#include "storage/search/pattern.hpp"

#include "model/limits/search.hpp"
#include "storage/search/folded_text.hpp"
#include "support/encoding/json_view.hpp"
#include "support/scripts.hpp"

#include <algorithm>

namespace caucus::search {

namespace {

/// Returns the message text, followed by each attachment's name.
std::vector<std::string> searchable_texts(const message_entry& message) {
  std::vector texts{message.is_open()
                      ? std::string{}
                      : json_view::parse(message.body)["text"].text()};
  for (const auto& file : message.files)
    texts.push_back(file.name);
  return texts;
}

bool is_one_of(char32_t letter, std::u32string_view letters) {
  return letters.find(letter) != letters.npos;
}

/// The most consecutive formatting characters and spaces that a match may skip,
/// as in "***a*** ***b***".
constexpr std::size_t gap_size_max = 7;

/// Whether this is Markdown syntax that the web client may hide, as in
/// "**OPS**-12", or the backslash in an incoming webhook's "4\*5".
bool is_formatting(const folded_text& text, std::size_t position) {
  return text.letters[position] == U'\\'
           ? text.is(position + 1, letter_kind::sign)
           : is_one_of(text.letters[position], U"*_~`");
}

/// Whether spaces next to this letter are optional: "山田 太郎" is also written
/// "山田太郎". Korean is excluded, because it separates words with spaces.
bool needs_no_blank(char32_t letter) {
  return is_unspaced(letter) && (letter < U'가' || letter > U'힣');
}

bool is_dot_in_number(std::u32string_view text, std::size_t position) {
  constexpr std::u32string_view digits = U"0123456789";
  return position > 0 && position + 1 < text.size() && text[position] == U'.'
         && is_one_of(text[position - 1], digits)
         && is_one_of(text[position + 1], digits);
}

// -- index terms: the first letter distinguishes words, authors and files -----

/// Returns the rest of the word, or a bigram for scripts without spaces.
std::u32string_view word_at(const folded_text& text, std::size_t start) {
  const auto kind = text.infos[start].kind;
  const auto size_max
    = kind == letter_kind::unspaced ? 2 : limits::search_term_bytes_max;
  std::size_t size = 1;
  while (size < size_max && text.is(start + size, kind))
    ++size;
  return {&text.letters[start], size};
}

std::string word_term(std::u32string_view word) {
  return std::string{'w'}.append(encode_utf8(word), 0,
                                 limits::search_term_bytes_max);
}

/// Returns the index term at `start`. Bigrams skip spaces and formatting
/// characters, because matching does too.
std::string indexed_term(const folded_text& text, std::size_t start) {
  if (text.is(start, letter_kind::unspaced)) {
    auto next = start + 1;
    while (text.is(next, letter_kind::sign)
           && (text.letters[next] == U' ' || is_formatting(text, next)))
      ++next;
    if (text.is(next, letter_kind::unspaced))
      return word_term(std::u32string{text.letters[start], text.letters[next]});
  }
  return word_term(word_at(text, start));
}

std::string author_term(const user_id& author) {
  return 'u' + std::to_string(stable_hash(author.value()) % 1'000'000);
}

constexpr auto any_author_term = "u*";
constexpr auto files_term = "f";

/// A phrase's range in the search query: [start, end).
struct phrase_span {
  std::size_t start = 0;
  std::size_t end = 0;
  bool is_closed = false; // the phrase ends with a closing quote
};

/// Adds a query phrase's index terms. Words are not split into subwords,
/// because that depends on letter case, which may differ in the message.
void add_wanted_terms(std::vector<std::string>& terms, const folded_text& text,
                      const phrase_span& span) {
  for (auto i = span.start; i < span.end; ++i) {
    if (text.is(i, letter_kind::sign)
        || (i > span.start && text.continues_word(i)))
      continue;
    const auto word = word_at(text, i);
    if (text.is(i, letter_kind::spaced))
      terms.push_back(
        word_term(word)
        + (span.is_closed || i + word.size() < span.end ? "" : "*"));
    else if (word.size() == 2)
      terms.push_back(word_term(word));
    else if (i == span.start || !text.is(i - 1, letter_kind::unspaced))
      terms.push_back(word_term(word) + '*');
  }
}

// -- phrases ------------------------------------------------------------------

/// Strips sentence punctuation and the Arabic definite article from a query
/// word. A trailing `*` is stripped too, because words match as prefixes
/// anyway.
phrase_span trim_word(const folded_text& text, phrase_span span) {
  auto first_letter = span.start;
  while (first_letter < span.end && text.is(first_letter, letter_kind::sign))
    ++first_letter;
  if (first_letter == span.end)
    return span;
  while (is_one_of(text.letters[span.start], U"¿¡"))
    ++span.start;
  while (
    is_one_of(text.letters[span.end - 1], U".,;:!?*。、।\u060C\u061B\u061F"))
    --span.end;
  constexpr std::u32string_view article = U"\u0627\u0644";
  constexpr std::size_t noun_letters_min = 3;
  if (const auto word = word_at(text, span.start);
      word.starts_with(article)
      && word.size() >= article.size() + noun_letters_min)
    span.start += article.size();
  return span;
}

/// An unclosed quote extends to the end of the query, since the user may still
/// be typing.
std::vector<phrase_span> split_phrases(const folded_text& wanted) {
  const auto& text = wanted.letters;
  std::vector<phrase_span> spans;
  for (std::size_t next = 0; next < text.size();) {
    const bool is_quoted = text[next] == U'"';
    auto start = is_quoted ? next + 1 : next;
    auto end = std::min(text.find(is_quoted ? U'"' : U' ', start), text.size());
    const bool is_closed = is_quoted && end < text.size();
    next = end + 1;
    if (start < end && text[start] == U' ')
      ++start;
    if (start < end && text[end - 1] == U' ')
      --end;
    if (start < end)
      spans.push_back(is_quoted ? phrase_span{start, end, is_closed}
                                : trim_word(wanted, {start, end}));
  }
  return spans;
}

/// Matches query phrases against one string.
struct phrase_finder {
  folded_text text;
  std::size_t comparisons = 0;

  /// Returns the end of the match if the phrase matches at `position`.
  std::optional<std::size_t> find_end(const phrase& wanted,
                                      std::size_t position) {
    const auto start = position;
    for (const auto letter : wanted.letters) {
      ++comparisons;
      if (position > start)
        position = skip_gap(position, letter, wanted.is_exact);
      if (position == text.letters.size() || text.letters[position++] != letter)
        return std::nullopt;
    }
    // The query 1.2.3 must not match 4.1.2.3, but 2026 must match 28.12.2026.
    const auto number_goes_on = [&](std::size_t dot) {
      return wanted.has_dotted_number && is_dot_in_number(text.letters, dot);
    };
    if ((start > 0 && number_goes_on(start - 1))
        || (wanted.is_exact
            && (text.continues_word(position) || number_goes_on(position))))
      return std::nullopt;
    return position;
  }

  /// Skips formatting characters and optional spaces, up to the letter
  /// `wanted`.
  std::size_t skip_gap(std::size_t start, char32_t wanted, bool is_exact) {
    const auto previous = text.letters[start - 1];
    const auto is_skipped = [&](std::size_t position) {
      const auto sign = text.letters[position];
      if (sign == U' ')
        return !is_exact && needs_no_blank(previous) && needs_no_blank(wanted);
      return is_formatting(text, position)
             && (sign != previous || sign == U'\\'); // "2**8" is not "2*8"
    };
    auto end = start;
    while (end < start + gap_size_max && text.is(end, letter_kind::sign)
           && text.letters[end] != wanted && is_skipped(end))
      ++end;
    comparisons += end - start;
    const bool joins_words = text.is(start - 1, letter_kind::spaced)
                             && text.is(end, letter_kind::spaced);
    return joins_words ? start : end; // "4*5" is not "45"
  }
};

/// Adds a match range, merging it with an overlapping or adjacent one. Ranges
/// must be added in order.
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
  const auto* message = entry.as<message_entry>();
  if (message == nullptr)
    return {};
  std::vector terms{author_term(entry.from)};
  if (!message->files.empty())
    terms.emplace_back(files_term);
  for (const auto& source : searchable_texts(*message)) {
    const folded_text text{source};
    for (std::size_t i = 0; i < text.infos.size(); ++i)
      if (text.infos[i].may_begin_match && !text.is(i, letter_kind::sign))
        terms.push_back(indexed_term(text, i));
  }
  return terms;
}

pattern::pattern(std::string_view text, frame::search_filter filter)
  : filter_(std::move(filter)) {
  const folded_text wanted{text};
  for (const auto& span : split_phrases(wanted)) {
    phrases_.push_back(
      {wanted.letters.substr(span.start, span.end - span.start),
       span.is_closed});
    for (auto i = span.start; i < span.end; ++i)
      phrases_.back().has_dotted_number |= is_dot_in_number(wanted.letters, i);
    add_wanted_terms(terms_, wanted, span);
  }
  if (phrases_.empty() && filter_ == frame::search_filter{})
    return;
  // Keep the longest terms: long words are rare, and so the most selective.
  std::ranges::stable_sort(terms_, [](const auto& left, const auto& right) {
    return left.size() > right.size();
  });
  terms_.resize(std::min(terms_.size(), limits::search_terms_max));
  if (!filter_.from.value().empty())
    terms_.push_back(author_term(filter_.from));
  if (filter_.has_files)
    terms_.emplace_back(files_term);
  // The query has no indexable word, only a time filter or punctuation such as
  // "->". Use a term that matches every message.
  if (terms_.empty())
    terms_.emplace_back(any_author_term);
}

std::optional<std::vector<frame::match_place>>
pattern::match(const conv_entry& entry, reading* work) const {
  constexpr std::size_t comparisons_per_row = 256;
  const auto* message = entry.as<message_entry>();
  if (message == nullptr || message->is_open()
      || (filter_.has_files && message->files.empty())
      || (!filter_.from.value().empty() && entry.from != filter_.from))
    return {};
  std::vector<frame::match_place> places;
  std::vector<bool> is_found(phrases_.size());
  std::optional<std::uint32_t> file;
  for (const auto& source : searchable_texts(*message)) {
    phrase_finder finder{folded_text{source}};
    const auto& infos = finder.text.infos;
    std::size_t word_end = 0; // monotonic, so a long word is scanned once
    for (std::size_t start = 0; start < infos.size(); ++start)
      for (std::size_t i = 0;
           infos[start].may_begin_match && i < phrases_.size(); ++i)
        if (const auto end = finder.find_end(phrases_[i], start)) {
          is_found[i] = true;
          word_end = std::max(word_end, *end);
          while (finder.text.continues_word(word_end))
            ++word_end;
          add_place(places,
                    {infos[start].start, infos[word_end - 1].end, file});
        }
    if (work != nullptr)
      work->rows += finder.comparisons / comparisons_per_row;
    file = file ? *file + 1 : 0;
  }
  if (std::find(is_found.begin(), is_found.end(), false) != is_found.end())
    return {};
  return places;
}

} // namespace caucus::search
