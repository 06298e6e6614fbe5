// Decides what a push says.
#pragma once

#include "model/frames/frame.hpp"
#include "net/outbound/request_maker.hpp"

namespace caucus {

/// `row` must have `news`. Only the message of a hook gets its `from_name`
/// here.
[[nodiscard]] outbound::notice make_notice(const user_id& user,
                                           const frame::conv_summary& row,
                                           bool shows_text);

} // namespace caucus
