// Passes push notifications from a conversation's shard to the members' shards.
// The compatibility rules in support/codec.hpp apply.
#pragma once

#include "net/outbound/notice.hpp"

#include <vector>

namespace caucus {

/// A notification that is due according to the conversation's shard. It is only
/// an offer: the recipient's shard stores the devices, blocks and activity, and
/// decides whether to send the notification.
struct push_offer {
  static constexpr version_number added_in = 4;

  outbound::notice notice{};
  user_id author{};  // for an incoming webhook's message, the webhook's creator
  unix_ms at_ms = 0; // the time of the message
  message_seq read{}; // the recipient's read position
  /// Set if the recipient's `default_level` applies. `notice` assumes that the
  /// default is `all`. This is the `alert::cause` if the default is `mentions`,
  /// or 0 if nothing is due at that level.
  std::optional<message_seq> quiet_cause{};
  bool by_backend = false; // see `conversation_row::by_backend`

  static constexpr std::tuple added_fields{
    added_field{&push_offer::by_backend, 5}};
};

/// Asks the leader of the recipients' shards to send, queue or skip each
/// notification. Returns `offer_results`.
struct offer_pushes {
  static constexpr version_number added_in = 4;

  std::vector<push_offer> offers{}; // at most limits::push_page
};

enum class offer_outcome : std::uint8_t {
  skipped = 0, // not needed, or the user's shard will find the message later
  queued = 1,  // stored in the user's shard
  sent = 2,    // stored nowhere: the caller must commit `note_pushed`
  last = sent,
};

struct offer_result {
  static constexpr version_number added_in = 4;

  user_id user{};
  offer_outcome outcome = offer_outcome::skipped;
  bool has_notification = false; // see `member_row::has_notification`
};

/// Omits the users whose shards are unavailable.
struct offer_results {
  static constexpr version_number added_in = 4;

  std::vector<offer_result> users{};
};

} // namespace caucus
