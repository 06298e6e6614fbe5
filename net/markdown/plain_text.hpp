// Renders a message's Markdown as plain text, for notifications that a phone's
// operating system displays verbatim (decision 0059).
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace caucus::net {

struct markdown_context {
  /// The display names of the mentioned users, by lowercase user id.
  std::map<std::string, std::string> names{};
  /// Whether a backslash escapes punctuation, as in text from an incoming
  /// webhook. Users type backslashes in paths instead.
  bool has_escapes = false;
};

/// Returns one line without markup, with emoji in place of shortcodes and
/// display names in mentions. `source` must be valid UTF-8.
[[nodiscard]] std::string plain_text_of(std::string_view source,
                                        const markdown_context& context = {});

/// Returns a code block of at most `bytes_max` bytes, which every Markdown
/// renderer displays as `visible_text(text)`, or as its beginning and an
/// ellipsis.
[[nodiscard]] std::string verbatim_markdown(std::string_view text,
                                            std::size_t bytes_max);

} // namespace caucus::net
