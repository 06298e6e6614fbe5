// Builds one SST file at a time, and ingests it into RocksDB.
#include "storage/rocks/bulk_load.hpp"

#include "model/limits/replication.hpp"
#include "support/bytes.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/sst_file_writer.h>
#include <rocksdb/write_batch.h>

namespace caucus::storage {

namespace {

/// RocksDB deletes a file with this name at startup, even after a downgrade to
/// 1.0.0. It uses the name itself only while it creates a database. A scan for
/// obsolete files may delete the file early, which only fails one ingestion.
std::string bulk_load_path(const rocks_handles& handles) {
  return handles.db->GetName() + "/000001.dbtmp";
}

/// Calls `put(key, value)` for each row, and stops at the first error.
template <class Put>
rocksdb::Status put_chunk_rows(const std::string& prefix,
                               std::string_view chunk, Put put) {
  std::string key;
  for (byte_reader from{chunk}; !from.done();) {
    const auto tail = from.bytes();
    const auto value = from.bytes();
    if (!from.ok() || tail.empty()) // a row needs a key
      return rocksdb::Status::InvalidArgument("malformed snapshot chunk");
    key.assign(prefix).append(tail);
    if (auto status = put(key, rocksdb::Slice{value.data(), value.size()});
        !status.ok())
      return status;
  }
  return {};
}

rocksdb::Status ingest_chunks(const rocks_handles& handles,
                              const std::string& prefix,
                              std::span<const std::string> chunks) {
  const auto path = bulk_load_path(handles);
  const auto options = handles.db->GetOptions(handles.data);
  rocksdb::SstFileWriter file{rocksdb::EnvOptions{options}, options,
                              handles.data, /*invalidate_page_cache=*/false};
  const auto put = [&file](const auto& key, const auto& value) {
    return file.Put(key, value);
  };
  auto status = file.Open(path);
  for (const auto& chunk : chunks)
    if (status.ok())
      status = put_chunk_rows(prefix, chunk, put);
  if (status.ok())
    status = file.Finish();
  if (!status.ok())
    return status;
  rocksdb::IngestExternalFileOptions how;
  how.move_files = true;
  how.allow_blocking_flush = false; // the flush would stall all Raft logs
  // Only the MANIFEST would record the file's sequence number. A repair must
  // work without the MANIFEST, and expects no gaps in the WAL's numbers.
  how.allow_global_seqno = false;
  how.snapshot_consistency = false;
  row_cache::write_guard guard{handles.cached_rows};
  guard.evict_range(prefix, prefix + '\xff');
  return handles.db->IngestExternalFile(handles.data, {path}, how);
}

rocksdb::Status write_chunk_batch(const rocks_handles& handles,
                                  const std::string& prefix,
                                  std::string_view chunk) {
  rocksdb::WriteBatch batch{chunk.size() + chunk.size() / 4};
  const auto status
    = put_chunk_rows(prefix, chunk, [&](const auto& key, const auto& value) {
        return batch.Put(handles.data, key, value);
      });
  return status.ok() && batch.Count() > 0 ? handles.db->Write({}, &batch)
                                          : status;
}

} // namespace

bool is_valid_chunk(std::string_view chunk) {
  const auto skip = [](const auto&, const auto&) { return rocksdb::Status{}; };
  return put_chunk_rows({}, chunk, skip).ok();
}

io_status bulk_load(const rocks_handles& handles, const std::string& prefix,
                    std::span<const std::string> chunks) {
  std::size_t bytes = 0;
  for (const auto& chunk : chunks)
    bytes += chunk.size();
  if (bytes >= limits::snapshot_file_bytes_min) {
    // Ingestion fails while a dropped replica's tombstone covers the keys, and
    // on some file systems without hard links. A failure that affects the
    // database itself also fails the ordinary writes below.
    const bool is_ingested = ingest_chunks(handles, prefix, chunks).ok();
    if (auto status = delete_bulk_load_file(handles); is_ingested || !status)
      return status;
  }
  for (const auto& chunk : chunks)
    if (auto status = write_chunk_batch(handles, prefix, chunk); !status.ok())
      return status_of(status);
  return {};
}

io_status delete_bulk_load_file(const rocks_handles& handles) {
  auto& env = *handles.db->GetEnv();
  const auto path = bulk_load_path(handles);
  if (env.FileExists(path).IsNotFound())
    return {};
  const auto status = env.DeleteFile(path);
  return status.IsPathNotFound() ? io_status{} : status_of(status);
}

} // namespace caucus::storage
