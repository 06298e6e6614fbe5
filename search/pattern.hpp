// Decides whether a message matches a search, and where.
#pragma once

#include "model/frames/search_ops.hpp"
#include "search/words.hpp"

namespace caucus::search {

/// What the index keeps of an entry: a term for each word, and one for the
/// author. Empty unless it is a message with words.
[[nodiscard]] std::vector<std::string> terms_of(const conv_entry& entry);

/// What somebody searches for. Each of its words must begin a word of the
/// message's `body.text`, or of a file's name. No character is an operator.
class pattern {
public:
  /// `from` may be empty.
  pattern(std::string_view text, user_id from);

  /// Each begins one of the `terms_of` every matching message. Empty: the text
  /// has no words, and nothing matches.
  [[nodiscard]] const std::vector<std::string>& terms() const { return terms_; }

  /// The words that match, in their order. Empty: the entry does not match.
  /// Adds its price to `work`, if that is given.
  [[nodiscard]] std::vector<frame::match_place>
  match(const conv_entry& entry, reading* work = nullptr) const;

private:
  /// Words that must follow each other: one, or a run without blanks.
  using phrase = std::vector<std::string>;

  std::vector<phrase> phrases_;
  std::size_t word_count_ = 0; // of all phrases
  user_id from_;
  std::vector<std::string> terms_;
};

} // namespace caucus::search
