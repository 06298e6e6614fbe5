// Makes Markdown of a message in Slack's format: its markup, blocks,
// attachments and files. Exports have such messages, and so have the requests
// of programs that post to Slack or Mattermost.
#pragma once

#include "support/encoding/json_view.hpp"

#include <functional>
#include <string>
#include <vector>

namespace caucus::net {

/// Each function returns the name for one of Slack's ids, or an empty text if
/// it knows none. Both are optional.
struct slack_names {
  std::function<std::string(const std::string& id)> user{};
  std::function<std::string(const std::string& id)> channel{};
};

struct slack_text {
  std::string text{};
  std::vector<std::string> mentions{}; // Slack's ids of known users, each once
  std::size_t files = 0;               // the text has only their names
  bool is_cut = false;
};

/// Each part of the message gets lines of its own. Forwarded messages and
/// previews of links are quoted.
[[nodiscard]] slack_text read_slack_message(json_view message,
                                            const slack_names& names = {});

/// The same for a post to a hook, which may be meant for either program. A text
/// with a heading, or with the language of a code block, is Markdown already.
/// The conversion ends soon after `bytes_max`, with `is_cut`.
[[nodiscard]] slack_text read_hook_message(json_view message,
                                           const slack_names& names,
                                           std::size_t bytes_max);

/// The same for Mattermost's attachments, whose texts are Markdown already.
[[nodiscard]] slack_text read_mattermost_attachments(json_view attachments,
                                                     const slack_names& names
                                                     = {});

/// Converts a text outside of messages, such as a channel's topic.
[[nodiscard]] std::string read_slack_markup(std::string_view markup,
                                            const slack_names& names);

} // namespace caucus::net
