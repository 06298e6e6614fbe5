// The invariants that hold after every Raft command. The checks read only rows
// in memory, and never compare two stored rows, because a database repair may
// have lost one of them.
#pragma once

#include "model/log/apply_result.hpp"

#include <cstdint>

namespace caucus::storage {

/// The fields of a cached row that never decrease.
template <class Row>
struct high_water_marks {
  explicit high_water_marks(const Row&) {}
};

template <>
struct high_water_marks<conversation_row> {
  explicit high_water_marks(const conversation_row& row)
    : head(row.head), first_seq(row.first_seq), last_message(row.last_message),
      last_id(row.last_id), ordinal(row.ordinal), has_channel(row.has_channel) {
  }

  message_seq head;
  message_seq first_seq;
  message_seq last_message;
  message_id last_id;
  std::uint64_t ordinal;
  bool has_channel;
};

template <>
struct high_water_marks<member_row> {
  explicit high_water_marks(const member_row& row)
    : delivered(row.delivered), read(row.read), last_sent(row.last_sent) {}

  message_seq delivered;
  message_seq read;
  message_seq last_sent;
};

/// Checks a changed row before it is written. `before` holds the stored row's
/// monotonic fields.
template <class Row>
void check_changed_row(const Row&, const high_water_marks<Row>&) {}
void check_changed_row(const conversation_row& row,
                       const high_water_marks<conversation_row>& before);
void check_changed_row(const member_row& row,
                       const high_water_marks<member_row>& before);

/// Checks the properties that actors rely on when they build events and update
/// caches from a command's result.
void check_apply_result(const apply_result& result);

} // namespace caucus::storage
