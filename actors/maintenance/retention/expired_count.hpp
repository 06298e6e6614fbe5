// Estimates how much data a shorter retention period would delete.
#pragma once

#include "actors/messages/retention_messages.hpp"
#include "storage/rocks/state_store.hpp"

#include <functional>

namespace caucus {

/// Reads from disk. Returns a partial count as soon as `is_late()` is true.
[[nodiscard]] expired_count
load_expired_count(storage::state_store& store, const count_expired& query,
                   unix_ms now, const std::function<bool()>& is_late);

} // namespace caucus
