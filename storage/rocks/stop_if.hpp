// Aborts a repair or restore by throwing if a disk operation failed.
#pragma once

#include "storage/rocks/log_store.hpp"
#include "support/stop_with.hpp"

namespace caucus::storage {

inline void stop_if(const io_status& status) {
  caucus::stop_if(status.error);
}

} // namespace caucus::storage
