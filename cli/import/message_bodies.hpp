// Makes bodies that a node accepts from a message of any length.
#pragma once

#include "cli/import/chat_export.hpp"
#include "model/limits.hpp"

namespace caucus::cli {

/// Of the messages in one `msg.import`. Leaves room for the command around
/// them. A larger message goes alone.
inline constexpr std::size_t import_batch_bytes_max
  = limits::frame_bytes_max - 1024;

/// Whether a node accepts this JSON object as a body in `msg.import`.
[[nodiscard]] bool fits_as_body(std::string_view body,
                                std::size_t bytes_max = limits::body_bytes_max);

/// One body for each part of the post's text. Together the parts are the whole
/// text.
[[nodiscard]] std::vector<std::string> make_bodies(const old_post& post);

} // namespace caucus::cli
