// The JSON format of moderation webhooks (docs/reference/protocol/feed.md).
#pragma once

#include "model/frames/frame.hpp"
#include "model/integrations/check.hpp"
#include "model/log/command.hpp"
#include "support/expected.hpp"

namespace caucus::net {

/// `files` holds the metadata of the message's attachments. Only the id is sent
/// for a file that is missing there, or that the sender may not attach.
[[nodiscard]] std::string encode_check_request(const append_message& command,
                                               const frame::file_page& files
                                               = {});
[[nodiscard]] std::string encode_check_request(const edit_message& command);
/// Reactions and conversation updates are encoded like messages, so that a
/// moderation webhook that inspects `body.text` covers them too.
[[nodiscard]] std::string encode_check_request(const react_message& command);
[[nodiscard]] std::string
encode_check_request(const update_conversation& command);

/// Parses a moderation webhook's untrusted response into a verdict or an error.
/// A rejection with an invalid reason, and a replacement with an invalid body,
/// both count as rejections. If they were errors, the webhook's failure policy
/// (`on_failure`) could allow a message that the webhook objected to.
[[nodiscard]] expected<check_verdict>
decode_check_response(std::string_view text);

} // namespace caucus::net
