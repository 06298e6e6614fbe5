// Long jobs: work of a shard that is too large for one command. A job is a row
// of the shard's tables, and each of its steps is a command of the shard's log
// (docs/internals/decisions/0034-long-jobs.md).
//
// The structs are on disk. So new fields go at the end and have a default
// (support/codec.hpp).
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"

#include <chrono>
#include <cstdint>
#include <string_view>
#include <variant>

namespace caucus {

// -- the kinds of jobs. Each has a function `step` in
// storage/apply/apply_jobs.cpp.

/// Deletes the entries of a deleted conversation. They follow `after`, and
/// the job's `total` says how many there are.
struct delete_entries_job {
  static constexpr unsigned wire_id = 0;
  static constexpr std::string_view name = "conv.delete";

  conv_id conv{};
  message_seq after{};

  bool operator==(const delete_entries_job&) const = default;
};

/// Waits for the jobs before it. Then it tells every replica to take the text
/// that was removed so far out of its files.
struct purge_job {
  static constexpr unsigned wire_id = 1;
  static constexpr std::string_view name = "purge";

  bool operator==(const purge_job&) const = default;
};

/// Adds the inner terms of users and groups, which rc.1 did not index.
/// The job's `done` counts the `listed_ranges` that are finished.
struct directory_job {
  static constexpr unsigned wire_id = 4;
  static constexpr std::string_view name = "directory";

  std::string after{}; // the last id that was added

  bool operator==(const directory_job&) const = default;
};

/// Releases the files of a deleted conversation, or the avatar and the unsent
/// uploads of a removed person. The job's `total` grows while it finds more.
struct release_files_job {
  static constexpr unsigned wire_id = 7;
  static constexpr std::string_view name = "files.release";

  std::string holder{}; // the id of the conversation or the person
  message_seq end{};    // files from here on belong to a new conversation
  log_index cause{};    // a purge after this entry waits for the files

  bool operator==(const release_files_job&) const = default;
};

/// Takes the text out of the reactions to the messages in [begin, end), which
/// were deleted or have expired, and deletes their votes. The job's `total`
/// grows while it finds more.
struct blank_reactions_job {
  static constexpr unsigned wire_id = 8;
  static constexpr version_number added_in = 3;
  static constexpr std::string_view name = "reactions.erase";

  conv_id conv{};
  message_seq begin{};
  message_seq end{};

  bool operator==(const blank_reactions_job&) const = default;
};

/// Deletes the members of a deleted conversation, and takes it off their lists.
struct delete_members_job {
  static constexpr unsigned wire_id = 9;
  static constexpr version_number added_in = 3;
  static constexpr std::string_view name = "members.delete";

  conv_id conv{};
  message_seq version{}; // for the lists
  std::string after{};   // the last member who was deleted

  bool operator==(const delete_members_job&) const = default;
};

struct job_row {
  std::variant<delete_entries_job, purge_job, directory_job, release_files_job,
               blank_reactions_job, delete_members_job>
    work{};
  unix_ms started_ms = 0;
  /// The job ends when `done` reaches `total`. Its kind chooses the unit.
  std::uint64_t total = 1;
  std::uint64_t done = 0;

  [[nodiscard]] std::string_view name() const {
    return std::visit([](const auto& kind) { return kind.name; }, work);
  }
  bool operator==(const job_row&) const = default;
};

/// The jobs of a shard, and what its purges must remove. Jobs have the numbers
/// 1, 2, 3, ... and run in this order.
struct job_queue {
  std::uint64_t finished = 0; // the last job that has ended
  std::uint64_t last = 0;     // the newest job
  std::uint64_t last_purge = 0;
  /// The newest log entry that removed text.
  log_index removed{};
  /// Replicas must purge the text that entries up to this one have removed.
  log_index purge_through{};
  /// When the first entry after `purge_through` removed text.
  unix_ms removed_ms = 0;

  [[nodiscard]] std::uint64_t size() const noexcept { return last - finished; }
  [[nodiscard]] bool has_purge() const noexcept {
    return last_purge > finished;
  }

  /// Whether the leader should start a purge. Purges start at every multiple of
  /// half the `interval`. So a node purges all of its shards together, a
  /// restart delays nothing, and the other half is left for the work.
  /// `started_ms`: when this leader last started one, or 0. Otherwise each
  /// removal by a clock that lags, as that of retention may, would start one.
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
