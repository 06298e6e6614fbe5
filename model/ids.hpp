// Id types, conversation id parsing, and the mapping of ids to shards.
#pragma once

#include "model/limits.hpp"

#include <compare>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus {

/// A strongly typed wrapper around `Rep`. All conversions are explicit, so that
/// a `node_id` cannot be used as a `shard_id` by accident.
template <class Rep, class Tag>
class strong_id {
public:
  using rep = Rep;

  /// True for ids that exceed JavaScript's safe integer range, and are
  /// therefore encoded as JSON strings.
  static constexpr bool uses_all_bits
    = std::is_same_v<
        Tag, struct message_tag> || std::is_same_v<Tag, struct connection_tag>;

  constexpr strong_id() = default;
  constexpr explicit strong_id(Rep value) : value_(std::move(value)) {}

  [[nodiscard]] constexpr const Rep& value() const noexcept { return value_; }

  friend constexpr auto operator<=>(const strong_id&, const strong_id&)
    = default;

private:
  Rep value_{};
};

/// Identifies a user, bot or backend. See `valid_user_id`.
using user_id = strong_id<std::string, struct user_tag>;
/// A conversation id, opaque to clients: `d:<a>:<b>` (direct, with sorted user
/// ids), `g:<random letters>` (group) or `a:<any name>` (group with a
/// backend-chosen id). At most `limits::conv_bytes_max` bytes.
using conv_id = strong_id<std::string, struct conv_tag>;
/// A message's position in its conversation: 1, 2, 3, ...; 0 means "none yet".
using message_seq = strong_id<std::uint64_t, struct seq_tag>;
/// A Snowflake id: a 41-bit millisecond timestamp since 2024-01-01 UTC, a
/// 10-bit node id and a 12-bit counter.
using message_id = strong_id<std::uint64_t, struct message_tag>;
/// A node id from 0 to 1023, also embedded in Snowflake ids.
using node_id = strong_id<std::uint16_t, struct node_tag>;
/// Identifies a shard, a partition of the conversations and users. Ranges from
/// 0 to shard_count - 1.
using shard_id = strong_id<std::uint16_t, struct shard_tag>;
/// Identifies an authenticated connection. Unique in the cluster; never reused.
using connection_id = strong_id<std::uint64_t, struct connection_tag>;
/// The Raft server id of one incarnation of a replica. Never 0 and never
/// reused. The upper 16 bits are the node id.
using replica_id = strong_id<std::uint64_t, struct replica_tag>;
/// Identifies a cluster. Chosen at bootstrap, and 0 until then.
using cluster_id = strong_id<std::uint64_t, struct cluster_tag>;
/// Identifies one run of a node's process. Never 0 and never reused.
using boot_id = strong_id<std::uint64_t, struct boot_tag>;
/// A Raft term.
using log_term = strong_id<std::uint64_t, struct term_tag>;
/// A position in a shard's Raft log, from 1; 0 means "before the log".
using log_index = strong_id<std::uint64_t, struct index_tag>;

/// The control group: the Raft group that stores node membership, shard
/// placement and settings. It is numbered directly after the last shard.
inline constexpr shard_id control_shard{limits::shard_count};

/// Whether `name` is a valid user id: 1 to 64 letters, digits or `._@|+=~-`,
/// except `.` and `..`, which are special in URLs. Ids are case-sensitive.
[[nodiscard]] bool valid_user_id(std::string_view name) noexcept;

/// Whether `name` is allowed for self-registration:
/// `[a-z0-9][a-z0-9_.-]{0,63}`. The stricter rule guards against look-alike
/// names.
[[nodiscard]] bool valid_own_name(std::string_view name) noexcept;

/// Sorts user ids and removes duplicates.
[[nodiscard]] std::vector<user_id> sorted_unique(std::vector<user_id> users);

/// Whether `conv` could be a conversation's id (length and characters only).
[[nodiscard]] bool valid_conv_id(std::string_view conv) noexcept;

/// The id of the direct conversation between two users, given in either order.
/// `a` may equal `b`, for notes to self.
[[nodiscard]] conv_id direct_conv_id(const user_id& a, const user_id& b);

/// The other user in a direct conversation, or `user` for notes to self. Empty
/// if `conv` is not one of the direct conversations of `user`.
[[nodiscard]] user_id peer_in(const conv_id& conv, const user_id& user);

/// The users in a direct conversation, sorted by id; only one for notes to
/// self. Empty if `conv` is a group.
[[nodiscard]] std::vector<user_id> participants_of(const conv_id& conv);

[[nodiscard]] inline bool is_direct(const conv_id& conv) noexcept {
  return conv.value().starts_with("d:");
}

/// Whether the group id is unguessable. This matters because knowing the id is
/// enough to join an `open` group.
[[nodiscard]] bool is_secret(const conv_id& conv) noexcept;

/// Whether a backend chose this id, such as `a:order-1`. Such a group has no
/// owner unless the backend assigns one.
[[nodiscard]] bool is_named(const conv_id& conv) noexcept;

/// Makes the id of a new replica on `node`. The lower 48 bits of `random` make
/// it unique.
[[nodiscard]] replica_id make_replica_id(node_id node,
                                         std::uint64_t random) noexcept;

/// The node that a replica is on.
[[nodiscard]] constexpr node_id node_of(replica_id replica) noexcept {
  return node_id{static_cast<std::uint16_t>(replica.value() >> 48)};
}

/// A 64-bit hash: FNV-1a with a finaliser. It is the same on every machine and
/// in every version, because it decides where data is stored.
[[nodiscard]] std::uint64_t stable_hash(std::string_view bytes) noexcept;

/// The shard that owns a conversation.
[[nodiscard]] shard_id shard_of(const conv_id& conv) noexcept;

/// The shard that owns a user's account, conversation list and credentials.
[[nodiscard]] shard_id shard_of(const user_id& user) noexcept;

/// Assigns a shard to one of `workers` threads. Uses Fibonacci hashing, because
/// the shards on one node may be consecutive or evenly spaced.
[[nodiscard]] constexpr std::size_t worker_of(shard_id shard,
                                              std::size_t workers) noexcept {
  return std::size_t{shard.value()} * 40'503 % 65'536 * workers / 65'536;
}

[[nodiscard]] constexpr message_seq next_seq(message_seq seq) noexcept {
  return message_seq{seq.value() + 1};
}

[[nodiscard]] constexpr message_seq previous_seq(message_seq seq) noexcept {
  return message_seq{seq.value() - 1};
}

} // namespace caucus

template <class Rep, class Tag>
struct std::hash<caucus::strong_id<Rep, Tag>> {
  std::size_t operator()(const caucus::strong_id<Rep, Tag>& id) const noexcept {
    return std::hash<Rep>{}(id.value());
  }
};
