// Reads the data directory of a stopped node with schema 4 or 6.
#include "storage/convert/early_store.hpp"

#include "storage/rocks/database.hpp"
#include "storage/rocks/sync_mark.hpp"
#include "support/bytes.hpp"
#include "support/stop_with.hpp"
#include "support/text.hpp"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <sys/file.h>

#include <cerrno>
#include <fcntl.h>
#include <system_error>
#include <utility>

namespace caucus::storage {

early_store::early_store(std::filesystem::path dir) : dir_(std::move(dir)) {
  if (!std::filesystem::is_directory(dir_ / "db"))
    stop_with(dir_.string() + " is not a Caucus data directory");
  lock();
  open();
  const auto schema = read_number(schema_key());
  if (!schema)
    stop_damaged("it has no schema version");
  if (*schema >= leading_number(schema_version))
    stop_with(dir_.string() + " needs no conversion: start caucusd on it");
  schema_ = static_cast<early_schema>(*schema);
  if (schema_ != early_schema::fixed_width && schema_ != early_schema::varint)
    stop_with(dir_.string() + " has schema " + std::to_string(*schema)
              + ", but only schemas 4 and 6 can be converted");
  check_synced();
  check(status_of(handles_.db->VerifyChecksum()));
}

/// Unlike `directory_lock`, writes nothing. A backup has no lock file.
void early_store::lock() {
  const auto file = dir_ / "caucus.lock";
  lock_ = fd{::open(file.c_str(), O_RDONLY | O_CLOEXEC)};
  if (lock_.raw() < 0 ? errno == ENOENT
                      : ::flock(lock_.raw(), LOCK_SH | LOCK_NB) == 0)
    return;
  if (errno != EWOULDBLOCK)
    throw std::system_error{errno, std::generic_category(), file.string()};
  stop_with(dir_.string() + " is in use by a node (process "
            + read_whole_file(file) + "): stop all nodes first");
}

void early_store::open() {
  // Few are enough, because each row is read only twice, and in order.
  constexpr std::size_t open_files = 64;
  auto options = rocks_db_options(rocksdb::Env::Default(), open_files);
  options.avoid_unnecessary_blocking_io = false; // aborts in read-only mode
  check(status_of(open_rocks(options, (dir_ / "db").string(),
                             rocks_family_options(nullptr, nullptr, 100),
                             handles_, true)));
}

/// RocksDB silently drops what follows a corrupt record of its WAL.
void early_store::check_synced() const {
  const auto bytes = read_whole_file(dir_ / "db" / sync_mark::file_name);
  byte_reader mark{bytes};
  const auto synced = mark.u64();
  if (mark.u64() == ~synced && handles_.db->GetLatestSequenceNumber() < synced)
    stop_damaged("its write-ahead log has lost changes that were synced");
}

void early_store::check(const io_status& status) const {
  if (!status)
    stop_damaged(status.error().message);
}

void early_store::stop_damaged(const std::string& why) const {
  stop_with(dir_.string() + " cannot be read: " + why
            + ". Convert the other nodes of its cluster without it, or convert "
              "a backup");
}

std::optional<std::string>
early_store::read(rocksdb::ColumnFamilyHandle* family,
                  const std::string& key) const {
  std::optional<std::string> value;
  check(read_value(handles_, family, key, value));
  return value;
}

std::optional<std::uint64_t>
early_store::read_number(const std::string& key) const {
  const auto value = read(handles_.node, key);
  if (!value)
    return std::nullopt;
  const auto number
    = parse_number<std::uint64_t>(decode_fact(*value).value_or(""));
  if (!number)
    stop_damaged("the node's metadata is corrupt");
  return number;
}

std::optional<std::uint64_t> early_store::fact(std::string_view name) const {
  return read_number(fact_key(name));
}

replica_id early_store::replica(shard_id shard) const {
  const auto value = read(handles_.raft, raft_keys{shard}.replica());
  return value ? decode_row<replica_id>(*value) : replica_id{};
}

shard_state early_store::state_of(shard_id shard) const {
  return find<shard_state>(shard_state_key(shard)).value_or(shard_state{});
}

void early_store::scan_unapplied(
  shard_id shard,
  const std::function<void(const early_log_entry&)>& visit) const {
  const raft_keys log{shard};
  auto next = state_of(shard).applied.value() + 1;
  check(visit_rows(handles_, handles_.raft, log.entry(log_index{next}),
                   log.entries_end(),
                   [&](std::string_view key, std::string_view value) {
                     if (last_number_of(key) != next++)
                       stop_damaged("a Raft log entry is missing");
                     visit(decode_row<early_log_entry>(value));
                     return true;
                   }));
}

void early_store::scan_values(
  const std::string& prefix,
  const std::function<void(std::string_view, std::string_view)>& visit) const {
  check(visit_rows(handles_, handles_.data, prefix, end_of(prefix),
                   [&](std::string_view key, std::string_view value) {
                     visit(rest_of(key, prefix), value);
                     return true;
                   }));
}

} // namespace caucus::storage
