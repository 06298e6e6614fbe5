// Splits a message of any length into bodies within the node's size limit.
#pragma once

#include "apps/caucus/import/chat_export.hpp"
#include "model/limits.hpp"

namespace caucus::cli {

/// Whether a node accepts this JSON object as a body in `msg.import`.
[[nodiscard]] bool fits_as_body(std::string_view body,
                                std::size_t bytes_max = limits::body_bytes_max,
                                std::size_t extra_levels = 0);

/// Splits the post's text into as many bodies as needed, without losing any.
[[nodiscard]] std::vector<std::string> make_bodies(const old_post& post);

} // namespace caucus::cli
