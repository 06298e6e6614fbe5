// Builds the content of a push notification.
#pragma once

#include "model/frames/frame.hpp"
#include "net/outbound/request_maker.hpp"

namespace caucus {

/// Builds a push notification. `row.news` must be set. Fills in `from_name`
/// only for messages from incoming webhooks.
[[nodiscard]] outbound::notice make_notice(const user_id& user,
                                           const frame::conv_summary& row,
                                           bool shows_text);

} // namespace caucus
