// Moves the cursor of `sync`, and converts it to text and back.
#include "model/sync_cursor.hpp"

#include "support/codec.hpp"
#include "support/encoding/base64.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace caucus {

namespace {

constexpr std::uint8_t sync_cursor_format = 1;

/// Finds mistakes, and needs no secret: a cursor only selects among the rows
/// that its sender may read anyway.
std::uint32_t cursor_checksum(const std::string& fields, const user_id& user) {
  return static_cast<std::uint32_t>(stable_hash(fields + user.value()));
}

} // namespace

errc sync_cursor::parse(std::string_view text, const user_id& user,
                        cluster_id cluster) {
  std::pair<std::string, std::uint32_t> sealed;
  if (!from_bytes(from_base64url(text).value_or(""), sealed)
      || sealed.second != cursor_checksum(sealed.first, user))
    return errc::bad_request;
  decoder from{sealed.first};
  std::uint8_t format = 0;
  cluster_id made_by;
  sync_cursor found;
  from.get(format);
  from.get(made_by);
  if (format != sync_cursor_format || made_by != cluster)
    return errc::cursor_expired;
  from.get(found.positions_);
  from.get(found.reached_);
  if (!from.done() || found.positions_.size() != slot_count
      || (!found.reached_.empty() && found.reached_.size() != slot_count))
    return errc::bad_request;
  *this = std::move(found);
  return errc::none;
}

std::string sync_cursor::to_text(const user_id& user,
                                 cluster_id cluster) const {
  if (!has_positions() && reached_.empty())
    return {};
  std::string fields;
  encoder to{fields};
  to.put(sync_cursor_format);
  to.put(cluster);
  to.put(positions_);
  to.put(reached_);
  return to_base64url(
    to_bytes(std::pair{fields, cursor_checksum(fields, user)}));
}

void sync_cursor::note_read(std::size_t slot, log_index applied) {
  if (slot < reached_.size())
    reached_[slot] = std::min(reached_[slot].value_or(applied), applied);
}

void sync_cursor::end_round() {
  for (std::size_t slot = 0; slot < reached_.size(); ++slot)
    positions_[slot]
      = std::max(positions_[slot], reached_[slot].value_or(log_index{}));
  reached_.clear();
}

} // namespace caucus
