// Reads a message's delivery status from the local tables. Blocks on disk I/O.
#pragma once

#include "actors/messages/delivery_messages.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus {

[[nodiscard]] errc load_receipts(storage::state_store& store,
                                 const read_receipts& query, unix_ms now,
                                 receipt_page& page);

[[nodiscard]] recipient_list load_recipients(storage::state_store& store,
                                             const read_recipients& query,
                                             unix_ms now);

} // namespace caucus
