// Uses RocksDB's block checksums, and our own checksum of each row.
#include "storage/rocks/verification.hpp"

#include "model/limits/scrub.hpp"
#include "storage/format/checksum.hpp"
#include "storage/rocks/manifest_mark.hpp"
#include "storage/rocks/rocks_handles.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/db.h>
#include <rocksdb/sst_file_reader.h>

#include <algorithm>

namespace caucus::storage {

namespace {

template <class Row>
std::optional<std::string> reencode_as(std::string_view value) {
  Row row{};
  return decode(value, row) ? std::optional{encode(row)} : std::nullopt;
}

} // namespace

std::vector<table_file> list_table_files(const rocks_handles& handles,
                                         std::uint64_t after) {
  std::vector<rocksdb::LiveFileMetaData> live;
  handles.db->GetLiveFilesMetaData(&live);
  std::vector<table_file> files;
  for (const auto& file : live)
    if (file.file_number > after)
      files.push_back({file.file_number,
                       file.directory + '/' + file.relative_filename,
                       file.size});
  std::ranges::sort(files, std::greater{}, &table_file::number);
  return files;
}

io_status verify_table_file(const rocks_handles& handles,
                            const table_file& file) {
  // `VerifyChecksum` skips filter partitions. Opening the file reads them, if
  // the options have the filter of `data` and an empty block cache.
  const auto families = rocks_family_options(
    rocksdb::NewLRUCache(limits::scrub_step_bytes), nullptr, 100);
  rocksdb::Options options{rocksdb::DBOptions{}, families[1]};
  options.env = handles.db->GetEnv();
  rocksdb::SstFileReader reader{options};
  auto status = reader.Open(file.path);
  if (status.ok())
    status = reader.VerifyChecksum();
  if (status.ok()
      || std::ranges::count(list_table_files(handles, 0), file.number,
                            &table_file::number)
           == 0)
    return {};
  // RocksDB opened the file before, so any error but a failed system call, such
  // as an unknown format version, also means corruption.
  auto error = read_status_of(status).error();
  error.damaged |= !status.IsIOError();
  return handles.corruption.check(unexpected{error});
}

io_status verify_manifest(const rocks_handles& handles) {
  const auto& dir = handles.db->GetName();
  rocksdb::DBOptions options;
  options.env = handles.db->GetEnv();
  io_status status;
  // RocksDB may replace the MANIFEST after CURRENT was read.
  for (int attempt = 0; attempt < limits::scrub_attempts_max; ++attempt) {
    std::vector<std::string> names;
    status
      = read_status_of(rocksdb::DB::ListColumnFamilies(options, dir, &names));
    if (status)
      return handles.corruption.check(check_manifest_mark(dir));
  }
  return handles.corruption.check(status);
}

void lift_write_stalls(const rocks_handles& handles) {
  if (handles.corruption.cause().empty())
    return;
  constexpr int never = 1 << 30;
  const auto files = std::to_string(never);
  for (auto* family : {handles.raft, handles.data, handles.node})
    if (handles.db->GetOptions(family).level0_stop_writes_trigger != never)
      handles.db
        ->SetOptions(family, {{"level0_slowdown_writes_trigger", files},
                              {"level0_stop_writes_trigger", files},
                              {"soft_pending_compaction_bytes_limit", "0"},
                              {"hard_pending_compaction_bytes_limit", "0"}})
        .PermitUncheckedError(); // the next call tries again
}

io_status verify_rows(const rocks_handles& handles, shard_id shard,
                      shard_part part, std::string& next) {
  const bool is_log = part == shard_part::log;
  const raft_keys log{shard};
  auto begin = std::exchange(next, {});
  if (begin.empty())
    begin = is_log ? log.entry(log_index{0}) : shard_begin(shard);
  std::size_t bytes = 0;
  bool is_intact = true;
  const auto status
    = visit_rows(handles, is_log ? handles.raft : handles.data, begin,
                 is_log ? log.entries_end() : shard_end(shard),
                 [&](std::string_view key, std::string_view value) {
                   if (bytes >= limits::scrub_step_bytes) {
                     next = key;
                     return false;
                   }
                   bytes += key.size() + value.size();
                   is_intact = is_log ? unseal(value).has_value()
                                      : reencode_row(key, value).has_value();
                   return is_intact;
                 },
                 {.fill_cache = false});
  if (is_intact)
    return status;
  return handles.corruption.check(unexpected{io_error{
    "a row of shard " + std::to_string(shard.value()) + " is damaged", true}});
}

std::optional<std::string> reencode_row(std::string_view key,
                                        std::string_view value) {
  const auto table = table_of(key);
  if (!table)
    return std::nullopt;
  switch (*table) {
#define CAUCUS_TABLE(number, name, ...)                                        \
  case data_table::name:                                                       \
    return reencode_as<table_types<data_table::name>::row>(value);
#include "storage/format/table_list.hpp"
  }
  return std::string{value}; // a table that this release does not use
}

} // namespace caucus::storage
