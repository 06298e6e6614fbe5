// Translates Slack's formatting, "mrkdwn", into the Markdown of our messages.
#pragma once

#include <string>
#include <string_view>

namespace caucus::net {

/// `*bold*` becomes `**bold**`, and code blocks get lines of their own. Signs
/// that only Markdown would read as formatting are escaped. Tags such as
/// `<@U1>` must be replaced already. Takes linear time. Source:
/// https://api.slack.com/reference/surfaces/formatting
[[nodiscard]] std::string mrkdwn_to_markdown(std::string_view text);

/// Marks the punctuation of plain text, so that `mrkdwn_to_markdown` does not
/// read it as formatting. URLs and Slack's tags keep working.
[[nodiscard]] std::string mark_as_literal(std::string_view text);

/// Turns the marks of `mark_as_literal` into Markdown's backslashes.
[[nodiscard]] std::string escape_literals(std::string_view markdown);

/// Adds `line` on a line of its own, unless it is empty. Ends a quote or a list
/// before it, which would otherwise absorb it (CommonMark 5.1, "laziness").
void append_line(std::string& markdown, std::string_view line);

} // namespace caucus::net
