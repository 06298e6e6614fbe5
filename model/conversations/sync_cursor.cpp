// Advances, serialises and parses `sync` cursors.
#include "model/conversations/sync_cursor.hpp"

#include "support/codec.hpp"
#include "support/encoding/base64.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace caucus {

namespace {

constexpr std::uint8_t sync_cursor_format = 1;

std::string plain_cursor_header(cluster_id cluster) {
  std::string header;
  encoder to{header};
  to.put(sync_cursor_format);
  to.put(cluster);
  return header;
}

/// Detects accidental corruption. No MAC is needed, because a cursor only
/// filters rows that the user may read anyway.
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
  const auto header = plain_cursor_header(cluster);
  if (!sealed.first.starts_with(header))
    return errc::cursor_expired;
  return decode(sealed.first.substr(header.size())) ? errc::none
                                                    : errc::bad_request;
}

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
