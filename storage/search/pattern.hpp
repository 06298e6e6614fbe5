// Decides whether a message matches a search, and where
// (docs/internals/decisions/0082-search-finds-a-string.md).
#pragma once

#include "model/frames/search_ops.hpp"

namespace caucus::search {

/// What the index keeps of a message: a term for each word or part of a word,
/// one for the author, and one if it has files. Empty for other entries.
[[nodiscard]] std::vector<std::string> terms_of(const conv_entry& entry);

/// What was typed without a blank, or in quotes.
struct phrase {
  std::u32string letters{}; // folded
  bool is_exact = false;    // in quotes
  bool has_dotted_number = false;
};

/// What somebody searches for. Each of its phrases must be in the message's
/// `body.text`, or in a file's name.
class pattern {
public:
  pattern(std::string_view text, frame::search_filter filter);

  [[nodiscard]] const frame::search_filter& filter() const { return filter_; }

  /// Each is among the `terms_of` every matching message. A final `*` stands
  /// for any ending. Empty: there is no phrase and no filter, and nothing
  /// matches.
  [[nodiscard]] const std::vector<std::string>& terms() const { return terms_; }

  /// The places that match, in their order. Absent: the entry does not match.
  /// The caller compares the time.
  /// Adds its price to `work`, if that is given.
  [[nodiscard]] std::optional<std::vector<frame::match_place>>
  match(const conv_entry& entry, reading* work = nullptr) const;

private:
  std::vector<phrase> phrases_;
  frame::search_filter filter_;
  std::vector<std::string> terms_;
};

} // namespace caucus::search
