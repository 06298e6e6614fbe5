// Rebuilds a conversation of schema 4 or 6 with today's state machine.
#pragma once

#include "storage/convert/early_store.hpp"
#include "storage/restore/offline_store.hpp"

namespace caucus::storage {

/// Creates the conversation `old` in `to`, and applies one command for each of
/// its entries, so that every entry keeps its seq, id and time. Stores no
/// idempotency key. Throws std::runtime_error if the result differs from `old`
/// in its settings, members, roles, read positions or counts.
///
/// `to` must be at `first_version`. Its rules are those of the old builds:
/// every join is an entry, sending marks earlier messages as read, and a
/// removed member is not banned.
void replay_conversation(const early_store& from, const conversation_row& old,
                         offline_store& to);

} // namespace caucus::storage
