// Background jobs, for work that is too large for one Raft command. A job is
// stored as a row in its shard, and each step is a separate Raft command
// (docs/internals/decisions/0034-background-work.md).
//
// These structs are stored on disk, so new fields must be appended and have a
// default (support/codec.hpp).
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <chrono>
#include <cstdint>
#include <string_view>
#include <variant>

namespace caucus {

// -- job kinds: each has a `step` function in storage/apply/apply_jobs.cpp ----

/// Deletes the messages and other entries of a deleted conversation:
/// `job_row::total` of them, starting after the sequence number `after`.
struct delete_entries_job {
  static constexpr unsigned wire_id = 0;
  static constexpr std::string_view name = "conv.delete";

  conv_id conv{};
  message_seq after{};

  bool operator==(const delete_entries_job&) const = default;
};

/// Once all earlier jobs have finished, makes every replica purge deleted text
/// from its files on disk.
struct purge_job {
  static constexpr unsigned wire_id = 1;
  static constexpr std::string_view name = "purge";

  bool operator==(const purge_job&) const = default;
};

/// Extends the search index of users and groups with terms that start inside a
/// word, which rc.1 did not index. Progress (`job_row::done`) counts the
/// completed key ranges in `listed_ranges`.
struct directory_job {
  static constexpr unsigned wire_id = 4;
  static constexpr std::string_view name = "directory";

  std::string after{}; // the last id that was indexed
  /// Instead indexes the group direct messages by their members.
  bool for_group_dms = false;

  static constexpr std::tuple added_fields{
    added_field{&directory_job::for_group_dms, 6}};

  bool operator==(const directory_job&) const = default;
};

/// Marks files for garbage collection: those of a deleted conversation, or a
/// deleted user's avatar and unattached uploads. `job_row::total` grows as more
/// files are found.
struct release_files_job {
  static constexpr unsigned wire_id = 7;
  static constexpr std::string_view name = "files.release";

  std::string holder{}; // the conversation id or user id
  // Files attached at or after this sequence number are kept, because they
  // belong to a new conversation that reuses the id.
  message_seq end{};
  // A purge of deleted data that starts after this Raft log index waits until
  // these files are deleted.
  log_index cause{};

  bool operator==(const release_files_job&) const = default;
};

/// Erases the reaction text and poll votes of the deleted or expired messages
/// in [begin, end). `job_row::total` grows as more are found.
struct blank_reactions_job {
  static constexpr unsigned wire_id = 8;
  static constexpr version_number added_in = 3;
  static constexpr std::string_view name = "reactions.erase";

  conv_id conv{};
  message_seq begin{};
  message_seq end{};

  bool operator==(const blank_reactions_job&) const = default;
};

/// Deletes a deleted conversation's member rows, and removes the conversation
/// from each member's conversation list.
struct delete_members_job {
  static constexpr unsigned wire_id = 9;
  static constexpr version_number added_in = 3;
  static constexpr std::string_view name = "members.delete";

  conv_id conv{};
  message_seq version{}; // the `membership_row::version` to write
  std::string after{};   // the last member who was deleted

  bool operator==(const delete_members_job&) const = default;
};

/// Adds each mention from before cluster version 6 to its `mention_series`.
/// `job_row::total` grows as more are found.
struct index_mentions_job {
  static constexpr unsigned wire_id = 10;
  static constexpr version_number added_in = 6;
  static constexpr std::string_view name = "mentions.index";

  std::string after{}; // the last key that was read, within the table

  bool operator==(const index_mentions_job&) const = default;
};

struct job_row {
  std::variant<delete_entries_job, purge_job, directory_job, release_files_job,
               blank_reactions_job, delete_members_job, index_mentions_job>
    work{};
  unix_ms started_ms = 0;
  /// The job ends when `done` reaches `total`. The unit depends on the job
  /// kind.
  std::uint64_t total = 1;
  std::uint64_t done = 0;

  [[nodiscard]] std::string_view name() const {
    return std::visit([](const auto& kind) { return kind.name; }, work);
  }
  bool operator==(const job_row&) const = default;
};

/// A shard's queue of background jobs, and its progress in purging deleted text
/// from disk. Jobs are numbered from 1, and run in order.
struct job_queue {
  std::uint64_t finished = 0; // the last job that has ended
  std::uint64_t last = 0;     // the newest job
  std::uint64_t last_purge = 0;
  /// The latest Raft log entry that deleted user text.
  log_index removed{};
  /// Replicas must purge all text that was deleted up to this Raft log index.
  log_index purge_through{};
  /// The time of the earliest deletion that no purge covers yet.
  unix_ms removed_ms = 0;

  [[nodiscard]] std::uint64_t size() const noexcept { return last - finished; }
  [[nodiscard]] bool has_purge() const noexcept {
    return last_purge > finished;
  }

  /// Whether the leader should start purging deleted text from disk. Purges
  /// start at multiples of half the `interval`, so that a node purges all its
  /// shards together, restarts cause no delay, and half the interval remains
  /// for the purge itself.
  ///
  /// `started_ms` is when this leader last started a purge, or 0. Without it,
  /// every deletion timestamped by a lagging clock, such as the message
  /// retention clock, would trigger a purge.
  [[nodiscard]] bool needs_purge(unix_ms now,
                                 std::chrono::milliseconds interval,
                                 unix_ms started_ms = 0) const {
    const auto period = interval.count() / 2;
    return removed > purge_through && !has_purge()
           && removed_ms / period != now / period
           && (started_ms == 0 || started_ms / period != now / period);
  }
  bool operator==(const job_queue&) const = default;
};

} // namespace caucus
