// Advances and serialises `sync` cursors.
#include "model/conversations/sync_cursor.hpp"

#include "support/codec.hpp"

#include <algorithm>
#include <utility>

namespace caucus {

std::string sync_cursor::encode() const {
  std::string fields;
  encoder to{fields};
  to.put(positions_);
  to.put(reached_);
  return fields;
}

bool sync_cursor::decode(std::string_view fields) {
  decoder from{fields};
  sync_cursor found;
  from.get(found.positions_);
  from.get(found.reached_);
  if (!from.done() || found.positions_.size() != slot_count
      || (!found.reached_.empty() && found.reached_.size() != slot_count))
    return false;
  *this = std::move(found);
  return true;
}

log_index sync_cursor::furthest(std::size_t slot) const {
  return reached_.empty()
           ? positions_[slot]
           : std::max(positions_[slot], reached_[slot].value_or(log_index{}));
}

void sync_cursor::note_read(std::size_t slot, log_index applied) {
  if (slot < reached_.size())
    reached_[slot] = std::min(reached_[slot].value_or(applied), applied);
}

void sync_cursor::end_round() {
  for (std::size_t slot = 0; slot < reached_.size(); ++slot)
    positions_[slot] = furthest(slot);
  reached_.clear();
}

} // namespace caucus
