// The Raft messages between a shard's replicas, and their encoding. They are
// never stored. Both ends use the version negotiated when the two nodes
// connected.
#pragma once

#include "model/log/log.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::replication {

/// Defined in Ongaro's dissertation, figures 3.1 and 5.3, and 3.10 for
/// `timeout_now`. The numbers are sent to other nodes: never renumber.
enum class message_kind : std::uint8_t {
  append_entries = 1,
  append_result = 2,
  request_vote = 3,
  vote_result = 4,
  install_snapshot = 5,
  timeout_now = 6,
  first = append_entries,
  last = timeout_now,
};

/// One Raft message. Each field's comment lists the message kinds that use it;
/// for other kinds the field is 0.
struct message {
  message_kind kind = message_kind::append_entries;
  /// The sender's term. In a pre-vote request, the term that it would start.
  log_term term{};
  /// append_entries: the entry before `entries`. append_result: the last entry
  /// that the follower has. request_vote, timeout_now: the sender's last
  /// entry. install_snapshot: the last entry in the snapshot.
  log_index index{};
  /// The term of the Raft log entry at `index`. Unused in append_result.
  log_term index_term{};
  /// append_entries: the leader's commit index.
  log_index commit{};
  /// append_result: the `index` that did not match, or 0 for success.
  log_index rejected{};
  /// vote_result: whether the vote was granted.
  bool granted = false;
  /// request_vote, vote_result: whether this is the pre-vote phase.
  bool pre_vote = false;
  /// request_vote: the election is part of a leadership transfer.
  bool disrupt_leader = false;
  /// append_entries: the Raft log entries, contiguous from `index + 1`.
  std::vector<log_entry> entries{};
  /// install_snapshot: the members, and the index of the entry that set them.
  log_index configuration_index{};
  std::string configuration{};
};

/// Writes a version, the fields (support/codec.hpp) and a 64-bit checksum. The
/// checksum matters: a flipped bit in a term would make every leader step down.
[[nodiscard]] std::string encode_message(const message& message);

/// Decodes exactly one message. Returns nullopt if the bytes are malformed, or
/// if no correct server would send them (decreasing or zero terms, no members).
[[nodiscard]] std::optional<message> decode_message(std::string_view bytes);

/// Whether the message claims to be `install_snapshot`. Does not decode it.
[[nodiscard]] bool offers_snapshot(std::string_view bytes) noexcept;

/// The checksum at the end of a message, over all bytes before it.
[[nodiscard]] std::uint64_t message_checksum(std::string_view bytes) noexcept;

} // namespace caucus::replication
