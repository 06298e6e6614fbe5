// The sequencer's response to a request for message ids.
#pragma once

#include "model/ids.hpp"

#include <cstdint>

namespace caucus {

/// `count` consecutive ids, starting at `first`. All have the same timestamp.
struct id_lease {
  message_id first;
  std::uint32_t count = 0;
};

} // namespace caucus
