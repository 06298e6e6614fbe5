// RocksDB 7.8 starts a new MANIFEST only when the old one exceeds a size limit,
// which is fixed while the database is open. So we pad the file to that limit.
#include "storage/rocks/manifest_file.hpp"

#include "model/limits/jobs.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include <algorithm>

namespace caucus::storage {

namespace {

/// Reads the file CURRENT. A missing file counts as empty.
rocksdb::Status read_current(rocksdb::Env& env, const std::string& dir,
                             std::string& content) {
  const auto path = dir + "/CURRENT";
  content.clear();
  return env.FileExists(path).IsNotFound()
           ? rocksdb::Status{}
           : rocksdb::ReadFileToString(&env, path, &content);
}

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

class manifest_protecting_env final : public rocksdb::EnvWrapper {
public:
  explicit manifest_protecting_env(rocksdb::Env* below) : EnvWrapper(below) {
    file_system_ = below->GetFileSystem();
    system_clock_ = below->GetSystemClock();
  }

  const char* Name() const override { return "caucus.manifest"; }

  rocksdb::Status DeleteFile(const std::string& path) override {
    if (const auto slash = path.rfind("/MANIFEST-"); slash != path.npos) {
      std::string current;
      const auto status = read_current(*this, path.substr(0, slash), current);
      if (!status.ok())
        return status;
      if (current == path.substr(slash + 1) + '\n')
        return rocksdb::Status::Aborted("CURRENT names this file");
    }
    return EnvWrapper::DeleteFile(path);
  }
};

} // namespace

std::unique_ptr<rocksdb::Env> with_manifest_protection(rocksdb::Env* below) {
  return std::make_unique<manifest_protecting_env>(below);
}

std::uint64_t manifest_bytes_max(rocksdb::Env& env, const std::string& dir) {
  std::vector<std::string> names;
  env.GetChildren(dir, &names).PermitUncheckedError(); // `dir` may be new
  return std::max<std::uint64_t>(
    limits::manifest_bytes_min, names.size() * limits::manifest_bytes_per_file);
}

rocksdb::Status replace_manifest(rocksdb::DB& db) {
  const auto read_name = [&db](std::string& name) {
    return read_current(*db.GetEnv(), db.GetName(), name);
  };
  std::string old_name;
  auto status = read_name(old_name);
  for (auto name = old_name;
       status.ok() && (name == old_name || name.empty());) {
    status = pad_manifest(db);
    if (status.ok())
      status = read_name(name);
  }
  return status;
}

} // namespace caucus::storage
