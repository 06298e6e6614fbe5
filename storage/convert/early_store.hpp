// Reads the data directory of a stopped node with schema 4 or 6.
#pragma once

#include "storage/convert/early_formats.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "support/file.hpp"

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::storage {

/// Modifies no file, and keeps a node from starting on the directory. All
/// functions block, and throw std::runtime_error, which names the directory.
class early_store {
public:
  /// Verifies all table files. Throws if the node is running, or if the
  /// database is corrupt or has another schema.
  explicit early_store(std::filesystem::path dir);

  [[nodiscard]] const std::filesystem::path& dir() const { return dir_; }
  [[nodiscard]] early_schema schema() const { return schema_; }
  /// A number in the node's metadata, or nullopt if it is absent.
  [[nodiscard]] std::optional<std::uint64_t> fact(std::string_view name) const;

  /// 0 if the node has no replica of the shard.
  [[nodiscard]] replica_id replica(shard_id shard) const;
  [[nodiscard]] shard_state state_of(shard_id shard) const;
  [[nodiscard]] data_keys keys(shard_id shard) const {
    return data_keys{shard, state_of(shard).generation};
  }

  /// Visits the Raft log entries that the shard's tables do not yet reflect.
  void scan_unapplied(
    shard_id shard,
    const std::function<void(const early_log_entry&)>& visit) const;

  template <class Row>
  [[nodiscard]] std::optional<Row> find(const std::string& key) const {
    const auto value = read(handles_.data, key);
    return value ? std::optional{decode_row<Row>(*value)} : std::nullopt;
  }

  /// Calls `visit(rest, row)` for the keys that consist of `prefix` and `rest`.
  template <class Row>
  void scan(const std::string& prefix, auto visit) const {
    scan_values(prefix, [&](std::string_view rest, std::string_view value) {
      visit(rest, decode_row<Row>(value));
    });
  }

  void scan_values(
    const std::string& prefix,
    const std::function<void(std::string_view, std::string_view)>& visit) const;

  [[noreturn]] void stop_damaged(const std::string& why) const;

private:
  template <class Row>
  [[nodiscard]] Row decode_row(std::string_view value) const {
    auto row = decode_early_row<Row>(schema_, value);
    if (!row)
      stop_damaged("a row cannot be decoded");
    return std::move(*row);
  }

  void lock();
  void open();
  void check_synced() const;
  void check(const io_status& status) const;
  [[nodiscard]] std::optional<std::uint64_t>
  read_number(const std::string& key) const;
  [[nodiscard]] std::optional<std::string>
  read(rocksdb::ColumnFamilyHandle* family, const std::string& key) const;

  std::filesystem::path dir_;
  fd lock_;
  rocks_handles handles_;
  early_schema schema_{};
};

} // namespace caucus::storage
