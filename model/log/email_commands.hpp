// Raft commands for email addresses and digests, applied in the user's shard.
// See command.hpp for the compatibility rules.
#pragma once

#include "model/accounts/email.hpp"
#include "model/ids.hpp"

#include <optional>

namespace caucus {

/// Changes the fields that are set, on behalf of the user or their identity
/// provider. A provider's address does not replace one that the user chose or
/// removed. Fails with `user_not_found`.
struct set_email {
  static constexpr unsigned wire_id = 232;
  static constexpr version_number added_in = 5;

  user_id user{};
  std::optional<std::string> address{}; // empty: removes the address
  confirmed_by confirmation = confirmed_by::user;
  std::optional<bool> wants_digests{};
  std::string language{}; // empty: unchanged
  unix_ms now_ms = 0;
  /// Set if the user opened a confirmation link, which this command uses up.
  /// Fails with `forbidden` if that link has ended.
  std::optional<unix_ms> link_stamp{};
  /// Only stores `address` as `credentials_row::pending_email`.
  bool is_pending = false;

  static constexpr std::tuple added_fields{
    added_field{&set_email::link_stamp, 6},
    added_field{&set_email::is_pending, 6}};
};

/// Records that the user was sent an activation link, so that a bulk invitation
/// can skip them. Changes nothing if that link has ended.
struct note_invitation {
  static constexpr unsigned wire_id = 245;
  static constexpr version_number added_in = 6;

  user_id user{};
  emailed_activation link{};
};

/// The user's row in the `push` table that stands for the next digest. It is
/// not a valid conversation id.
inline const conv_id digest_task{"digest"};

/// Queues a check for missed messages at `due_ms`, unless one is queued
/// already. Changes nothing if the user receives no digests.
struct queue_digest {
  static constexpr unsigned wire_id = 233;
  static constexpr version_number added_in = 5;

  user_id user{};
  unix_ms due_ms = 0;
};

/// Records the result of a check for missed messages. If the check was queued
/// again in the meantime, its row stays due.
struct finish_digest {
  static constexpr unsigned wire_id = 234;
  static constexpr version_number added_in = 5;

  user_id user{};
  std::uint64_t round = 0;            // the expected `push_row::round`
  std::optional<digest_state> sent{}; // set if a digest was sent or abandoned
  unix_ms next_ms = 0;                // the next check; 0: none
  /// The last event of each conversation that the digest has reported.
  std::vector<std::pair<conv_id, message_seq>> reported{};

  static constexpr std::tuple added_fields{
    added_field{&finish_digest::reported, 6}};
};

} // namespace caucus
