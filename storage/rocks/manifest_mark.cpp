// Writes and checks `caucus.manifest`.
#include "storage/rocks/manifest_mark.hpp"

#include "storage/format/checksum.hpp"
#include "support/file.hpp"

#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <mutex>

namespace caucus::storage {

namespace {

constexpr const char* manifest_mark_name = "caucus.manifest";

struct manifest_mark {
  std::string name{};
  std::uint64_t size = 0;
  std::uint32_t crc = 0; // of the first `size` bytes
};

/// Returns an empty mark if the file is missing or torn.
manifest_mark read_manifest_mark(const std::filesystem::path& dir) {
  const auto stored = read_whole_file(dir / manifest_mark_name);
  const auto fields = unseal(stored, fact_version);
  if (!fields)
    return {};
  byte_reader from{*fields};
  return {std::string{from.bytes()}, from.u64(), from.u32()};
}

/// Continues `mark.crc` up to `size`. Fails if `file` is shorter.
bool extend_manifest_mark(manifest_mark& mark, std::ifstream& file,
                          std::uint64_t size) {
  std::string bytes(size - mark.size, '\0');
  file.seekg(static_cast<std::streamoff>(mark.size));
  file.read(bytes.data(), std::ssize(bytes));
  mark.crc = crc32c(bytes, mark.crc);
  mark.size = size;
  return file.good();
}

class manifest_marker final : public rocksdb::EventListener {
public:
  void OnFlushCompleted(rocksdb::DB* db,
                        const rocksdb::FlushJobInfo&) override {
    mark_manifest(*db);
  }

  void
  OnExternalFileIngested(rocksdb::DB* db,
                         const rocksdb::ExternalFileIngestionInfo&) override {
    mark_manifest(*db);
  }
};

} // namespace

std::shared_ptr<rocksdb::EventListener> make_manifest_marker() {
  return std::make_shared<manifest_marker>();
}

// Errors are ignored, because the previous mark is still true.
void mark_manifest(rocksdb::DB& db) {
  static std::mutex mutex;
  const std::lock_guard lock{mutex};
  std::vector<std::string> paths;
  std::uint64_t size = 0;
  db.GetLiveFiles(paths, &size, /*flush_memtable=*/false)
    .PermitUncheckedError();
  const std::filesystem::path dir = db.GetName();
  auto mark = read_manifest_mark(dir);
  for (const auto& path : paths) {
    if (!path.starts_with("/MANIFEST-"))
      continue;
    if (mark.name != path.substr(1) || mark.size > size)
      mark = {path.substr(1)};
    std::ifstream file{dir / mark.name, std::ios::binary};
    if (extend_manifest_mark(mark, file, size))
      std::ofstream{dir / manifest_mark_name, std::ios::binary} << seal(
        [&mark](std::string& value) {
          byte_writer to{value};
          to.bytes(mark.name);
          to.u64(mark.size);
          to.u32(mark.crc);
        },
        fact_version);
  }
}

io_status check_manifest_mark(const std::filesystem::path& dir) {
  const auto stored = read_manifest_mark(dir);
  std::ifstream file{dir / stored.name, std::ios::binary};
  manifest_mark found;
  if (stored.name.empty() || !file
      || (extend_manifest_mark(found, file, stored.size)
          && found.crc == stored.crc))
    return {};
  return unexpected{
    io_error{stored.name + " is truncated or has a wrong checksum", true}};
}

} // namespace caucus::storage
