// Limits of backups.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// The options of a node. Beyond: it does not start.
inline constexpr std::chrono::seconds backup_interval_min{1};
inline constexpr std::chrono::days backup_interval_max{7};
inline constexpr std::size_t backups_kept_max = 1000;

/// The average chunk of rows. A new base sends the chunks that have changed.
inline constexpr std::size_t backup_chunk_bytes = 256 * 1024;
/// Bytes of rows or log entries after which one read, or one chunk, ends.
inline constexpr std::size_t backup_page_bytes = 1024 * 1024;
/// Bytes of an uploaded file in one object.
inline constexpr std::size_t backup_piece_bytes = 4 * 1024 * 1024;
/// Any object. Only a list can be larger, and then the backup fails.
inline constexpr std::size_t backup_object_bytes_max = 64 * 1024 * 1024;
/// Objects with log entries behind a base. Beyond: the shard gets a new base.
inline constexpr std::size_t backup_segments_max = 256;
/// Files that a shard's index names itself. Beyond: they join its list.
inline constexpr std::size_t backup_new_files_max = 64;
/// One backup begins no file after it has spent this long on files, because
/// purges and newer messages wait for it. The next backup copies the rest.
inline constexpr std::chrono::minutes backup_files_time{5};
/// A failed read counts for this much more, so a dead store delays little.
inline constexpr std::chrono::minutes backup_file_failure_time{1};
/// Bytes of older objects after which one backup stops reading them back.
inline constexpr std::size_t backup_read_back_bytes = 4 * 1024 * 1024;
inline constexpr std::size_t backup_read_back_objects = 64;

/// Time for another node to answer. Beyond: it is absent, or the backup fails.
inline constexpr std::chrono::seconds backup_answer_time{15};
/// Time for a change of leaders to end. Beyond: the backup is incomplete.
inline constexpr std::chrono::seconds backup_leader_wait{5};
/// Pause between two looks at the leaders during that time.
inline constexpr std::chrono::milliseconds backup_leader_pause{100};
/// A node drops a frozen state that nobody has read for this long.
inline constexpr std::chrono::hours backup_frozen_idle_max{1};
/// After its start, a node waits this long for all shards to have a leader.
inline constexpr std::chrono::seconds backup_start_wait{30};
/// Pause after a failed or incomplete backup. It doubles up to the interval.
inline constexpr std::chrono::seconds backup_retry{5};
/// Other nodes leave a late backup to the last writer for this long, or for
/// half of the interval if that is less.
inline constexpr std::chrono::minutes backup_grace{1};

} // namespace caucus::limits
