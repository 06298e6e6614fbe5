// Reads a conversation's messages past the parts that the server cannot read.
#pragma once

#include "apps/caucus/back_end/node_calls.hpp"

namespace caucus::cli {

/// Calls `take` for each message, except system messages. Calls `on_loss` with
/// a description of each range of seqs that it has to skip.
void read_readable_messages(
  const node_api& node, const std::string& conv, const row_sink& take,
  const std::function<void(const std::string&)>& on_loss);

/// Like `read_readable_messages`, but may call `skip` with the seq of a message
/// that `user` has not sent, voted on or decided, instead of `take`.
void read_messages_of_user(
  const node_api& node, const std::string& conv, const std::string& user,
  const row_sink& take, const std::function<void(std::uint64_t)>& skip,
  const std::function<void(const std::string&)>& on_loss);

/// Returns the first command that both functions send.
[[nodiscard]] json_object make_first_history_read(const std::string& conv);

} // namespace caucus::cli
