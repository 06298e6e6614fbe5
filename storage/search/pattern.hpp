// Decides whether a message matches a search, and where
// (docs/internals/decisions/0064-search.md).
#pragma once

#include "model/frames/search_ops.hpp"

namespace caucus::search {

/// Returns a message's index terms: one per word or subword, one for the
/// author, and one if it has attachments. Other conversation events have no
/// terms.
[[nodiscard]] std::vector<std::string> terms_of(const conv_entry& entry);

/// One element of a search query: a word, or a quoted string.
struct phrase {
  std::u32string letters{}; // normalised by `folded_text`
  bool is_exact = false;    // in quotes
  bool has_dotted_number = false;
};

/// A parsed search query. Each of its phrases must occur in the message's
/// `body.text` or in an attachment's name.
class pattern {
public:
  pattern(std::string_view text, frame::search_filter filter);

  [[nodiscard]] const frame::search_filter& filter() const { return filter_; }

  /// The index terms that every matching message has. A trailing `*` means a
  /// prefix match. Empty if the query has no phrase and no filter, in which
  /// case nothing matches.
  [[nodiscard]] const std::vector<std::string>& terms() const { return terms_; }

  /// Returns the matching text ranges in order, or nullopt if the entry does
  /// not match. The caller applies the time filter. Adds the rate-limit cost to
  /// `work`, if given.
  [[nodiscard]] std::optional<std::vector<frame::match_place>>
  match(const conv_entry& entry, reading* work = nullptr) const;

private:
  std::vector<phrase> phrases_;
  frame::search_filter filter_;
  std::vector<std::string> terms_;
};

} // namespace caucus::search
