// Aborts a repair or restore by throwing if a disk operation failed.
#pragma once

#include "storage/rocks/log_store.hpp"
#include "support/stop_with.hpp"

namespace caucus::storage {

inline void stop_on_error(const io_status& status,
                          const std::string& where = {}) {
  if (!status)
    stop_with(where + status.error().message);
}

} // namespace caucus::storage
