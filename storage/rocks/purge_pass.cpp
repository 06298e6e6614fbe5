// Chooses the SST files that a purge rewrites, and their output levels.
#include "storage/rocks/purge_pass.hpp"

#include "model/limits/jobs.hpp"
#include "storage/rocks/file_rewrite.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/metadata.h>

#include <algorithm>

namespace caucus::storage {

namespace {

using sst_file = rocksdb::SstFileMetaData;
using sst_files = std::span<const sst_file>;

std::uint64_t total_file_bytes(sst_files files) {
  std::uint64_t sum = 0;
  for (const auto& file : files)
    sum += file.size;
  return sum;
}

/// An upper bound of what a merge with `files` rewrites in `level`. The files
/// of a dropped replica do not count, because the merge only deletes them.
std::uint64_t overlapping_bytes(const rocks_handles& handles,
                                rocksdb::ColumnFamilyHandle* family,
                                sst_files level, sst_files files) {
  const auto& first
    = std::ranges::min_element(files, {}, &sst_file::smallestkey)->smallestkey;
  const auto& last
    = std::ranges::max_element(files, {}, &sst_file::largestkey)->largestkey;
  std::uint64_t sum = 0;
  for (const auto& file : level)
    if (file.smallestkey <= last && first <= file.largestkey
        && may_have_rows(handles, family, file.smallestkey,
                         file.largestkey + '\0'))
      sum += file.size;
  return sum;
}

/// Removes and returns the first of a level's sorted files, together with the
/// following files that share a boundary key.
sst_files take_file_group(sst_files& rest) {
  std::size_t count = 1;
  while (count < rest.size()
         && rest[count].smallestkey == rest[count - 1].largestkey)
    ++count;
  return std::exchange(rest, rest.subspan(count)).first(count);
}

bool are_all_in(sst_files level, sst_files files) {
  return std::ranges::all_of(files, [level](const sst_file& file) {
    return std::ranges::count(level, file.name, &sst_file::name) > 0;
  });
}

} // namespace

purge_pass::purge_pass(const rocks_handles& handles,
                       rocksdb::ColumnFamilyHandle* family, stale_rows rows,
                       std::uint64_t sequence)
  : handles_(handles), family_(family), rows_(std::move(rows)),
    sequence_(sequence), last_level_(static_cast<std::size_t>(
                           handles.db->NumberLevels(family) - 1)) {}

io_status purge_pass::step() {
  is_blocked_ = false;
  file_tree tree;
  handles_.db->GetColumnFamilyMetaData(family_, &tree);
  return level_ == 0 ? visit_level_0(tree) : visit_deeper_level(tree);
}

/// Leaves at most one small file in level 0. Otherwise the flushes of purges
/// would trigger a compaction that rewrites the whole next level.
io_status purge_pass::visit_level_0(const file_tree& tree) {
  file_group files = tree.levels[0].files; // newest first
  // Skip files that are newer than the flush. Merging an ingested file within
  // level 0 could order old rows before those of a memtable (RocksDB 7.8).
  while (!files.empty() && files.front().smallest_seqno > sequence_)
    files = files.subspan(1);
  const auto bytes = total_file_bytes(files);
  if (may_have_stale_keys(files) || bytes > limits::purge_level_0_bytes
      || (!files.empty()
          && bytes - files.back().size > limits::purge_level_0_new_bytes)) {
    std::uint64_t base_level = 1;
    handles_.db->GetIntProperty(family_, rocksdb::DB::Properties::kBaseLevel,
                                &base_level);
    return rewrite(tree, files, base_level);
  }
  if (files.size() > 1 || has_stale_values(files))
    return rewrite(tree, files, 0);
  advance_past(files);
  return {};
}

io_status purge_pass::visit_deeper_level(const file_tree& tree) {
  auto next_level = std::min(level_ + 1, last_level_);
  while (next_level < last_level_ && tree.levels[next_level].files.empty())
    ++next_level;
  std::size_t probes = 0;
  for (file_group rest = tree.levels[level_].files; !rest.empty();) {
    const auto files = take_file_group(rest);
    const auto& last = files.back().largestkey;
    if (last < from_)
      continue;
    if (may_have_stale_keys(files))
      return rewrite(tree, files, next_level);
    if (!rows_.values.overlaps(std::max(from_, files.front().smallestkey),
                               last))
      continue;
    if (has_stale_values(files))
      return rewrite(tree, files, level_);
    advance_past(files);
    if (++probes == limits::purge_step_probes)
      return {};
  }
  ++level_;
  from_.clear();
  return {};
}

bool purge_pass::may_have_stale_keys(file_group files) const {
  return std::ranges::any_of(files, [this](const sst_file& file) {
    // In the last level, RocksDB sets a row's sequence number to 0 when it
    // drops the row's tombstones and older versions.
    return (level_ < last_level_ || file.largest_seqno != 0)
           && rows_.keys.overlaps(std::max(from_, file.smallestkey),
                                  file.largestkey);
  });
}

bool purge_pass::has_stale_values(file_group files) const {
  return std::ranges::any_of(files, [this](const sst_file& file) {
    return needs_rewrite(handles_, family_, file, rows_.values);
  });
}

io_status purge_pass::rewrite(const file_tree& tree, file_group files,
                              std::size_t output_level) {
  auto bytes = total_file_bytes(files);
  if (output_level != level_)
    bytes += overlapping_bytes(handles_, family_,
                               tree.levels[output_level].files, files);
  if (auto space = check_free_space(*handles_.db, bytes); !space)
    return space;
  file_rewrite job{family_, {}, static_cast<int>(output_level)};
  for (const auto& file : files)
    job.files.push_back(file.name);
  const auto status = rewrite_files(handles_, job, rows_.values);
  is_blocked_ = status.IsAborted();
  if (status.ok()) {
    advance_past(files);
  } else if (status.IsInvalidArgument()) {
    file_tree now;
    handles_.db->GetColumnFamilyMetaData(family_, &now);
    is_blocked_ = !are_all_in(now.levels[level_].files, files);
  }
  return is_blocked_ ? io_status{} : status_of(status);
}

void purge_pass::advance_past(file_group files) {
  if (level_ == 0)
    ++level_;
  else
    from_ = files.back().largestkey + '\0';
}

io_status check_free_space(rocksdb::DB& db, std::uint64_t bytes) {
  std::uint64_t free = 0;
  if (!db.GetEnv()->GetFreeSpace(db.GetName(), &free).ok() || 2 * bytes <= free)
    return {}; // some file systems do not report free space
  return unexpected{io_error{"the disk needs "
                             + std::to_string(2 * bytes / 1'000'000 + 1)
                             + " MB of free space"}};
}

} // namespace caucus::storage
