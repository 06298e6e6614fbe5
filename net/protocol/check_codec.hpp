// The JSON that a check gets and answers: docs/reference/protocol/feed.md.
#pragma once

#include "model/frames/frame.hpp"
#include "model/integrations/check.hpp"
#include "model/log/command.hpp"
#include "support/expected.hpp"

namespace caucus::net {

/// `files` has the rows of the message's files. One without a row shows only
/// its id, and so does one that the sender may not attach here.
[[nodiscard]] std::string encode_check_request(const append_message& command,
                                               const frame::file_page& files
                                               = {});
[[nodiscard]] std::string encode_check_request(const edit_message& command);
/// These two look like a message, so that any check of `body.text` covers them.
[[nodiscard]] std::string encode_check_request(const react_message& command);
[[nodiscard]] std::string
encode_check_request(const update_conversation& command);

/// Reads any bytes. Returns the verdict, or why they are none. A refusal stays
/// one if its reason is unusable, and a replacement with an unusable body
/// becomes one: `on_failure` must not allow what the check did not want.
[[nodiscard]] expected<check_verdict>
decode_check_answer(std::string_view text);

} // namespace caucus::net
