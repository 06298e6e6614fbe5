// The kinds of message in a batch that is sent between nodes.
// scripts/check/formats.py compiles this file without CAF.
#pragma once

#include <cstdint>

namespace caucus {

/// These values are sent between nodes, so never renumber them.
enum class link_item_kind : std::uint8_t {
  post = 1,    // one-way message
  request = 2, // expects a `response` or `error` with the same request number
  response = 3,
  error = 4, // a failure response: error code and text
};

} // namespace caucus
