// Messages to the actors that read and write the disk, and their answers. Some
// go to other nodes, so the rule of support/codec.hpp holds: new fields go at
// the end and have a default.
#pragma once

#include "actors/messages/list_messages.hpp"
#include "model/frames/frame.hpp"
#include "model/integrations/feed.hpp"
#include "model/limits.hpp"
#include "model/log/log.hpp"
#include "storage/rocks/state_store.hpp"
#include "storage/rocks/state_writer.hpp"
#include "support/cancel_token.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace caucus {

// -- reads from disk ----------------------------------------------------------
// Lists are in the order of ids or names, and begin after `after`.

/// A conversation as it is on disk; `row` empty: it does not exist.
struct conv_snapshot {
  std::optional<conversation_row> row;
  std::vector<member_row> members; // in name order
};

/// Answers all members, unless `uses_channel` is true.
struct read_conversation {
  conv_id conv;
  bool only_few = false; // leaves out the members if the group is large
  /// With a channel: the members among `users`, who are sorted, or else a page.
  std::vector<user_id> users{};
  std::string after{};
  std::uint32_t limit = 0;
};

/// Answers frame::history_page. errc::conv_not_found: also if the user is not
/// in it, unless the call is `privileged`. errc::unavailable: the user has
/// `seen` more than these tables have.
struct read_history {
  user_id user;
  std::variant<frame::msg_history, frame::conv_pins, frame::msg_get> request;
  cancel_token by{};
  bool privileged = false; // as in conv_call
};

/// Answers the conversations that the user is in.
struct read_memberships {
  user_id user;
  std::string after;
  std::size_t limit = 0;
  /// Instead of a page: answers those of them that the user has left.
  std::vector<conv_id> left_among{};
  /// Not 0: the page also has those that the user has left after this entry of
  /// the log, and perhaps earlier ones.
  log_index left_after{};
};

/// Answers one frame::conv_summary per membership whose conversation exists
/// here, in order; ends with the first row that exceeds limits::page_bytes_max.
/// Leaves out those that the user is not in, unless the call is `privileged`.
struct read_summaries {
  user_id user;
  std::vector<membership_row> memberships;
  cancel_token by{};
  bool privileged = false; // as in conv_call
  /// Present: only the rows that have `news`.
  std::optional<alert_filter> alerts{};

  static constexpr std::tuple added_fields{
    added_field{&read_summaries::alerts, 3}};
};

/// Answers one frame::sync_row per membership with changes, within the page
/// bounds.
struct read_sync {
  user_id user;
  std::vector<membership_row> memberships;
  frame::since_list since;
  cancel_token by{};
  /// Those of a `sync_cursor`, or none. With them, the router leaves out shards
  /// that do not answer, instead of failing.
  std::vector<log_index> positions{};
  bool only_times = false;     // answers `times` instead of `rows`
  bool only_important = false; // with `only_times`: as in `conv.list`

  static constexpr std::tuple added_fields{
    added_field{&read_sync::only_important, 3}};
};

/// The time of a conversation's newest message, or else of the user's joining.
using conv_time = std::pair<unix_ms, conv_id>;

/// The rows of a frame::sync_page, and whether a limit cut them short.
struct sync_rows {
  std::vector<frame::sync_row> rows;
  bool more = false;
  reading work{}; // also for conversations without changes
  /// The shards that were read, and what they had applied before that.
  std::vector<std::pair<shard_id, log_index>> applied{};
  std::vector<conv_time> times{};
};

/// Answers the rows of those users that exist.
struct read_users {
  std::vector<user_id> users;
  /// For `find_users`, which explains the other two fields. The rows have only
  /// `user`: thousands of whole rows would be too large for a link.
  bool only_ids = false;
  user_id adder{};
  conv_kind kind = conv_kind::group;
  bool with_second_factor = false; // fills `user_row::has_second_factor`

  static constexpr std::tuple added_fields{
    added_field{&read_users::with_second_factor, 4}};
};

/// Answers the user's credentials, or errc::user_not_found.
struct read_credentials {
  user_id user;
};

/// Answers the user's logins. An unknown user has none.
struct read_user_logins {
  static constexpr version_number added_in = 3;

  user_id user;
};

/// Answers the members of those conversations that `member` is in: sorted,
/// without duplicates, at most `limit()`.
struct read_members {
  std::vector<conv_id> convs;
  user_id member{};
  std::vector<user_id> among{}; // only these, sorted; empty: everybody

  [[nodiscard]] static std::size_t limit() noexcept {
    return limits::people_list_max;
  }
};

/// Answers the user's contacts.
struct read_contacts {
  user_id user;
  std::string after;
  std::size_t limit = 0;
};

/// Answers the people whom the user blocks.
struct read_blocks {
  user_id user;
  std::string after;
  std::size_t limit = 0;
};

/// Answers the people whom the user blocks, and those who block the user.
/// Beyond limits::skipped_blockers_max of the latter, only those in `among`.
struct read_hidden_users {
  user_id user;
  std::vector<user_id> among{};
};

/// Answers who watches the user: at most limits::presence_peers_max.
struct read_watchers {
  user_id user;
};

/// Answers the users of the shard who are not `offline`.
struct read_online {
  shard_id shard;
  std::string after;
  std::size_t limit = 0;
};

/// Answers the cluster_map as of this node's replica of the control group.
struct read_cluster {};

/// Answers a setting_value from the same replica.
struct read_setting {
  std::string name;
};

struct setting_value {
  std::optional<std::string> value;
};

/// Where to begin in a shard's event feed: at a position, at its end, or at a
/// time.
struct feed_start {
  shard_id shard{};
  feed_position position = feed_end;
  std::optional<unix_ms> since{}; // instead of `position`: this time and later
  /// Instead of both: the first event that is not older, in the shard's own
  /// time. So a wrong clock cannot make events old.
  std::optional<std::uint32_t> age_s{};
};

/// Answers a feed_part: at most `limit` events, the oldest first, and at most
/// about limits::feed_page_bytes_max. `types`: names of events; empty: all.
struct read_feed {
  user_id user; // whose turn it is. Empty: all webhooks take turns as one user
  std::vector<feed_start> from;
  std::size_t limit = 0;
  std::vector<std::string> types{};
  cancel_token by{};
};

struct feed_item {
  shard_id shard;
  feed_position position = 0;
  unix_ms at_ms = 0;
  std::string json; // the event as clients get it
};

/// How far a shard's feed was read.
struct feed_progress {
  shard_id shard;
  feed_position begin = 0; // where the reader began
  feed_position next = 0;  // every event before it is in `events`, or has no
                           // type that was asked for
  feed_bounds bounds{};
};

struct feed_part {
  std::vector<feed_item> events; // those of one shard in their order
  std::vector<feed_progress> shards;
  bool more = false; // the reader stopped at a limit
};

struct read_outbox {
  shard_id shard;
  std::uint64_t after = 0;
  std::size_t limit = 0;
};

/// Reads a shard's log, for recovery and for slow followers. Answers about
/// `bytes_max` bytes at most, but at least one entry if there is any.
struct read_log {
  shard_id shard;
  log_index from;
  log_index to; // inclusive
  std::size_t bytes_max = limits::log_read_bytes_max;
};

// -- writes to disk -----------------------------------------------------------

/// From the log writer after its sync.
struct log_written {
  std::uint64_t ticket = 0; // the job's
};

struct entries_applied {
  std::vector<storage::applied_entry> entries;
};

// -- snapshots for other nodes ------------------------------------------------

/// Fetches the tables of a snapshot that `from` has offered, and stages them.
/// Answered when everything is staged. errc::unavailable: it gave up, so wait
/// for the next offer.
struct fetch_snapshot {
  shard_id shard;
  replica_id from;
  snapshot_meta meta;
};

/// Asks for rows of the snapshot at `index`, with keys above `after`.
struct snapshot_chunk_request {
  shard_id shard;
  log_index index;
  std::string after; // empty: from the first row on
};

struct snapshot_chunk {
  /// The node no longer holds this snapshot. No other field is set.
  bool gone = false;
  std::string rows;      // storage/rocks/snapshot_store.hpp
  std::uint32_t crc = 0; // CRC-32C of `rows`
  std::string last;      // the last row's key: `after` of the next request
  bool complete = false; // there are no more rows
};

} // namespace caucus
