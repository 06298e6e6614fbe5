// RocksDB 7.8 starts a new MANIFEST only when the old one exceeds a size limit,
// which is fixed while the database is open. So we pad the file to that limit.
#include "storage/rocks/manifest_file.hpp"

#include "model/limits/jobs.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <algorithm>

namespace caucus::storage {

namespace {

/// Creates and deletes an SST file with one long key, in the unused column
/// family `default`. The MANIFEST logs that key twice.
rocksdb::Status pad_manifest(rocksdb::DB& db) {
  const auto status
    = db.Delete({}, std::string(limits::manifest_bytes_min / 8, '\0'));
  rocksdb::CompactRangeOptions how;
  how.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForce;
  how.exclusive_manual_compaction = false;
  return status.ok() ? db.CompactRange(how, nullptr, nullptr) : status;
}

} // namespace

std::uint64_t manifest_bytes_max(rocksdb::Env& env, const std::string& dir) {
  std::vector<std::string> names;
  env.GetChildren(dir, &names).PermitUncheckedError(); // `dir` may be new
  return std::max<std::uint64_t>(
    limits::manifest_bytes_min, names.size() * limits::manifest_bytes_per_file);
}

rocksdb::Status replace_manifest(rocksdb::DB& db) {
  const auto read_name = [&db](std::string& name) {
    return rocksdb::ReadFileToString(db.GetEnv(), db.GetName() + "/CURRENT",
                                     &name);
  };
  std::string old_name;
  auto status = read_name(old_name);
  for (auto name = old_name; status.ok() && name == old_name;) {
    status = pad_manifest(db);
    if (status.ok())
      status = read_name(name);
  }
  return status;
}

} // namespace caucus::storage
