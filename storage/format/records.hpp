// The values of all tables (docs/reference/storage_format.md), and their
// encoding. The rule of support/codec.hpp holds for every struct in a value:
// new fields go at the end and have a default; no field is ever removed,
// reordered or given another meaning.
#pragma once

#include "model/accounts/second_factor.hpp"
#include "model/accounts/token_rule.hpp"
#include "model/cluster/cluster.hpp"
#include "model/conversations/message.hpp"
#include "model/integrations/feed.hpp"
#include "model/log/command.hpp"
#include "model/log/job.hpp"
#include "model/log/log.hpp"
#include "storage/format/stream_text.hpp"

#include <algorithm>
#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>

namespace caucus::storage {

/// Tells copies of a shard's tables apart. A snapshot is written under the next
/// number, which then becomes current. The row that says so uses 0.
using data_generation = strong_id<std::uint32_t, struct data_generation_tag>;

inline constexpr data_generation first_generation{1};

/// A user's password hash and token rules.
struct credentials_row {
  user_id user{};
  /// Empty: no password is accepted.
  std::string password_hash{};
  token_rule tokens{};
  /// When the user lost the way to log in. A later activation link can set a
  /// new password. 0: the user has a way, or never had one.
  unix_ms reset_ms = 0;
  /// When the last activation link that was used was made.
  unix_ms invited_ms = 0;
  std::optional<pending_reset> reset{};
  /// Somebody who is no operator took the role admin away. Only operators may
  /// reset this password, or an admin could demote, reset and promote another.
  bool was_admin = false;
  bool used_setup = false; // the setup link created this account
  /// Only single sign-on opens the account, for this person. Empty: nobody.
  std::string identity{};
  /// Somebody who is no operator made the link that has reset the password, and
  /// may have used it. `set_password` keeps this, because they could send it.
  bool reset_by_admin = false;
  /// Recognises the imported hash that `password_hash` has replaced.
  std::uint64_t rehash_mark = 0;
  /// The list covers every login. False: the account may have tokens from
  /// before the list, and has had no login since.
  bool lists_all_logins = false;
  /// With one, every valid token was issued after a one-time code.
  std::optional<second_factor_row> second_factor{};

  static constexpr std::tuple added_fields{
    added_field{&credentials_row::rehash_mark, 3},
    added_field{&credentials_row::lists_all_logins, 3},
    added_field{&credentials_row::second_factor, 3}};
};

struct logins_row {
  static constexpr version_number added_in = 3;

  std::vector<login_info> all{}; // the last renewed one last
};

/// Strangers cannot register this name.
struct reserved_name_row {
  static constexpr version_number added_in = 3;
};

/// The account of a person who uses single sign-on.
struct identity_row {
  user_id user{};
};

/// A removed person who waits for a sweep of this shard. See `start_sweep`.
struct sweep_row {
  removal_mode mode = removal_mode::keep;
  std::string identity{};
  bool by_self = false; // as in `remove_user`
};

/// The result of the first command with a `cid`, for retries.
struct dedupe_row {
  message_seq seq;
  message_id id;
  std::uint64_t body_hash = 0;   // `content_hash`; 0: the text is gone
  std::uint32_t log_seconds = 0; // the shard's `log_clock` at that time
  unix_ms ts = 0;                // the time that belongs to `id`

  /// Whether the `cid` counts as new at this time of the shard's `log_clock`.
  [[nodiscard]] bool is_too_old(std::uint32_t now) const;
};

/// The `cid` of a message's last edit, so that its hash can be cleared later.
struct last_edit_row {
  static constexpr version_number added_in = 3;

  std::string cid{};
  message_id id{}; // of that edit
};

/// A shard's own clock: how long it has been in use. Only its log entries move
/// it forward. A wrong clock of a node cannot move it far, because the time
/// between two entries counts as at most limits::log_step_max.
struct log_clock {
  std::uint32_t seconds = 0;
  unix_ms wall_ms = 0; // time of the last entry that was counted

  /// Counts an entry of this time. Returns whether the clock changed.
  bool advance(unix_ms entry_ms);
};

/// The last entry that was applied to a shard's tables, and their generation.
struct shard_state {
  data_generation generation = first_generation;
  log_index applied;
  log_term term; // of the applied index
  /// The members as of the applied index. A snapshot of the tables needs them.
  std::string configuration{};
  log_index configuration_index{};

  /// The state of tables that contain exactly this snapshot.
  static shard_state at(const snapshot_meta& meta, data_generation generation) {
    return {generation, meta.index, meta.term, meta.configuration,
            meta.configuration_index};
  }
  [[nodiscard]] snapshot_meta as_snapshot() const {
    return {applied, term, configuration, configuration_index};
  }

  bool operator==(const shard_state&) const = default;
};

/// What the control group stores about a node.
struct node_record {
  node_row row;
  std::uint64_t attempt = 0; // see `admit_node`
  log_index forgotten_at{};  // see `forget_node`; 0: the map lists the node

  static constexpr std::tuple added_fields{
    added_field{&node_record::forgotten_at, 3}};

  [[nodiscard]] bool is_listed() const { return forgotten_at == log_index{}; }

  bool operator==(const node_record&) const = default;
};

/// What the control group stores about itself.
struct control_row {
  std::uint64_t version = 0; // of the cluster map
  std::int32_t keys = 0;     // how many service keys there are
};

/// A setting of the cluster.
struct setting_record {
  std::string value;
};

/// Empty, because the key already says which user is online.
struct online_row {};

/// Empty, because the key already says who is whose contact.
struct contact_row {};

/// A user's membership has `has_channel`. The key says everything.
struct large_group_row {
  static constexpr version_number added_in = 3;
};

/// Empty, because the key already says who blocks whom.
struct block_row {};

/// The newest `note_block`. It outlives the block, so that an older one loses.
struct block_copy_row {
  std::uint64_t version = 0;
  bool on = false;
};

/// Service keys with this name are revoked if they were created up to then.
struct fence_row {
  unix_ms until_ms = 0;
};

/// How many of a user's groups one other person has added the user to.
struct adder_row {
  std::uint32_t groups = 0;
};

/// How many bytes a user wrote on one day.
struct written_row {
  std::uint32_t day = 0; // days since 1970-01-01, UTC
  std::uint64_t bytes = 0;
};

/// A shard's counters. They never go down.
struct shard_counters {
  std::uint64_t outbox_last = 0; // the newest outbox row
};

/// Where a deleted conversation ended. A new one with the same id continues
/// there, so that nothing meant for the old one can fit the new one.
struct former_row {
  message_seq head;
  message_id last_id;
};

/// What this node has purged of a shard. Not replicated.
struct purge_mark {
  /// No file has text that entries up to this one have removed.
  log_index through{};
  /// The node has dropped its replica, whose rows are still in the files.
  bool dropped = false;

  [[nodiscard]] bool covers(const job_queue& queue) const noexcept {
    return !dropped && through >= queue.purge_through;
  }
};

/// The deleted messages in a run of 4096, by `ordinal`. One row covers many
/// messages: to count a million unread ones takes 250 reads.
struct deleted_row {
  static constexpr std::uint64_t run_size = 4096;

  std::bitset<run_size> deleted{};

  /// The number of the run that contains a message.
  [[nodiscard]] static std::uint64_t run_of(std::uint64_t ordinal) noexcept {
    return ordinal / run_size;
  }

  void add(std::uint64_t ordinal) noexcept { deleted.set(ordinal % run_size); }

  /// How many deleted messages of this run have an ordinal in (after, last].
  [[nodiscard]] std::uint64_t count(std::uint64_t run, std::uint64_t after,
                                    std::uint64_t last) const noexcept {
    const auto begin = run * run_size;
    const auto first = std::max(after + 1, begin) - begin;
    const auto end = std::min(last + 1, begin + run_size) - begin;
    return first < end
             ? ((deleted >> first) << (run_size - end + first)).count()
             : 0;
  }
};

/// An entry is a reaction to a message. The key says everything.
struct reaction_index_row {
  static constexpr version_number added_in = 3;
};

/// The button that one person has chosen in a poll.
struct vote_row {
  static constexpr version_number added_in = 3;

  std::string action{};
};

/// A message mentions a member.
struct mention_row {
  static constexpr version_number added_in = 3;

  authored_seq mention{};
};

/// A message is a reply in a thread. The key says everything.
struct reply_row {};

struct draft_row {
  static constexpr version_number added_in = 3;

  std::string json{};
};

/// What a group knows about somebody who has left it, or is muted outside it.
struct mute_row {
  unix_ms until_ms = 0;     // a member's mute is in the `member_row` instead
  bool was_removed = false; // and no admin has added them since
  unix_ms returned_ms = 0;  // when they last came back and could not write

  static constexpr std::tuple added_fields{
    added_field{&mute_row::was_removed, 3},
    added_field{&mute_row::returned_ms, 3}};
};

/// A group has `keep_messages_s`. The key says everything.
struct expiring_group_row {};

/// Hashes the content, to tell apart two messages with the same `cid`.
[[nodiscard]] std::uint64_t
message_hash(std::string_view body, const std::vector<user_id>& mentions,
             message_seq reply_to = {},
             const std::vector<file_ref>& files = {});

// -- the directory ------------------------------------------------------------

/// The parts of the table `term`. A search never steps over rows that it may
/// not show. On disk: never renumber.
enum class directory_section : std::uint8_t {
  people = 0,
  other_users = 1, // disabled ones and services
  open_groups = 2,
  other_groups = 3,
  last = other_groups,
};

/// What the index has of a user or a group. Its terms follow from this.
struct listing_row {
  directory_section section = directory_section::people;
  std::string name{};

  bool operator==(const listing_row&) const = default;
};

/// Empty, because the key says it all: a term, or that the shard has an index.
struct directory_row {};

// -- incoming hooks -----------------------------------------------------------

/// Empty, because the key already says whose hook it is.
struct hook_index_row {};

// -- invite links and reports -------------------------------------------------

/// Empty, because the key already says whose link it is.
struct invite_index_row {};

struct report_row {
  conv_id conv{};
  message_seq seq{};
  user_id reporter{};
  std::string reason{};
  unix_ms at_ms = 0;
  conv_entry message{}; // as it was reported, without reactions
};

/// The messages that one person has reported in a shard. Some of the reports
/// may be closed.
struct reporter_row {
  std::vector<std::pair<conv_id, message_seq>> messages{};
};

// -- files --------------------------------------------------------------------

/// Empty, because the key says it all.
struct file_index_row {};

/// What one file, or all files, take of a user's quota.
struct file_usage_row {
  std::uint64_t bytes = 0;
};

// -- push notifications -------------------------------------------------------

/// A user's devices. A user without devices has no such row.
struct devices_row {
  std::vector<push_device> all{};
  std::vector<failed_push> given_up{}; // the newest last
  unix_ms since_ms = 0;                // older messages cause no push

  static constexpr std::tuple added_fields{
    added_field{&devices_row::since_ms, 3}};

  [[nodiscard]] bool has_login(std::uint64_t id) const {
    return std::ranges::count(all, id, &push_device::login) > 0;
  }

  bool operator==(const devices_row&) const = default;
};

/// Whether a member of a conversation has a device.
struct reach_row {
  std::uint64_t version = 0;
  bool on = false;

  bool operator==(const reach_row&) const = default;
};

/// The newest message of a conversation, or close of one, that may need a push.
struct unpushed_row {
  message_seq seq{};
  message_seq after{};   // messages up to here need none
  author_list authors{}; // only rc.1 reads it
};

/// The pusher must check a conversation for a user, or all if the id is empty.
struct push_row {
  message_seq seq{};
  unix_ms since_ms = 0;
  std::uint64_t round = 0; // rises with each request for a check
  unix_ms paused_until_ms = 0;

  static constexpr std::tuple added_fields{
    added_field{&push_row::round, 3},
    added_field{&push_row::paused_until_ms, 3}};

  bool operator==(const push_row&) const = default;
};

// -- log entries --------------------------------------------------------------

/// A log entry without its index. The payload is a view into the value.
struct entry_view {
  log_term term;
  entry_kind kind = entry_kind::command;
  std::string_view payload;
};

/// The value of a log entry is `head`, the payload and `tail`. They stay
/// separate, so that a large payload need not be copied.
struct entry_frame {
  std::string head;
  std::string tail;
};
[[nodiscard]] entry_frame frame_of(const log_entry& x);

// -- encoding -----------------------------------------------------------------

/// Encodes any row of this file, of `model/`, or a `replica_id`: a version
/// byte, the fields, and a checksum of both. Fields that are in the key are
/// left out.
template <class Row>
[[nodiscard]] std::string encode(const Row& x);

/// Reads a new `x`, and leaves the fields that are in the key to the caller.
/// Never throws. False if the value is damaged or has another version.
template <class Row>
[[nodiscard]] bool decode(std::string_view value, Row& x);

[[nodiscard]] std::string encode(const deleted_row& x);
[[nodiscard]] bool decode(std::string_view value, deleted_row& x);

/// For the column family `node`: a schema version or any other bytes.
[[nodiscard]] std::string encode_fact(std::string_view bytes);
[[nodiscard]] bool decode_fact(std::string_view value, std::string& bytes);

} // namespace caucus::storage
