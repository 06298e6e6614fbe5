// Translates Slack's formatting, "mrkdwn", into the Markdown of our messages.
#pragma once

#include <string>
#include <string_view>

namespace caucus::net {

/// Converts `*bold*` to `**bold**`, puts code fences on their own lines, and
/// escapes punctuation that only Markdown treats as formatting. Tags such as
/// `<@U1>` must already be replaced. Runs in linear time.
/// Source: https://api.slack.com/reference/surfaces/formatting
[[nodiscard]] std::string mrkdwn_to_markdown(std::string_view text);

/// Marks the punctuation of plain text, so that `mrkdwn_to_markdown` does not
/// read it as formatting. URLs and Slack's tags keep working.
[[nodiscard]] std::string mark_as_literal(std::string_view text);

/// Replaces the markers from `mark_as_literal` with backslash escapes.
[[nodiscard]] std::string escape_literals(std::string_view markdown);

/// Appends a non-empty `line` as a new line. Inserts a blank line after a quote
/// or list item, to prevent lazy continuation (CommonMark 5.1).
void append_line(std::string& markdown, std::string_view line);

} // namespace caucus::net
