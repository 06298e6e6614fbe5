// Reads and modifies a database while no node is running on it.
#pragma once

#include "model/ids.hpp"
#include "model/log/apply_result.hpp"
#include "model/log/command.hpp"
#include "storage/format/keys.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/rocks_handles.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::storage {

/// Edits a database on which no node is running. Changes bypass the Raft log,
/// so finish each shard with `start_group`. Other replicas then receive the
/// shard as a snapshot. All functions block, and throw std::runtime_error on
/// disk errors.
class offline_store {
public:
  /// A row's shard, and the one or two components of its key.
  struct row_names {
    shard_id shard;
    std::string first;
    std::string second;
  };

  /// `db` must outlive this object.
  explicit offline_store(database& db);

  [[nodiscard]] state_store& state() { return db_.state(); }
  [[nodiscard]] shard_state state_of(shard_id shard) const;
  [[nodiscard]] const data_keys& keys(shard_id shard) const {
    return keys_.at(shard.value());
  }
  template <class Row>
  [[nodiscard]] auto find(const row_key<Row>& key) const {
    return find_row(db_.handles(), key);
  }

  /// Calls `visit(row_names, row)` for the table's rows in all shards. `visit`
  /// may modify the database. Fields stored in the key are not filled in.
  template <data_table Table>
  void scan(auto visit) const {
    scan_table(Table, [&](const row_names& names, std::string_view value) {
      typename table_types<Table>::row row;
      decode_or_end(value, row);
      visit(names, row);
    });
  }

  /// Copies a shard's tables, and applies the rest of its Raft log to the copy.
  void copy_shard(database& from, shard_id shard);
  /// The two steps of `copy_shard`, for tables and a log from different nodes.
  /// `copy_log` passes the entries after the applied index to `take`, if set.
  void copy_tables(database& from, shard_id shard);
  void copy_log(database& from, shard_id shard,
                const std::function<void(const std::vector<log_entry>&)>& take
                = {});

  apply_result commit(shard_id shard, const command& change);

  /// Do not use `put` or `erase` on rows that the state machine (`apply_view`)
  /// may have cached, because they bypass that cache.
  template <class Row>
  void put(const row_key<Row>& key, const Row& row) {
    put_bytes(key, encode(row));
  }
  void erase(const std::string& key);

  /// Makes the shard's tables the snapshot of a new Raft group. Does not sync.
  void start_group(shard_id shard, replica_id replica,
                   const std::string& configuration);

private:
  using value_visitor = std::function<void(const row_names&, std::string_view)>;

  void scan_table(data_table table, const value_visitor& visit) const;
  void put_bytes(const std::string& key, const std::string& value);
  std::vector<applied_entry> apply(const apply_request& request);
  applied_entry apply_next(shard_id shard, entry_kind kind,
                           std::string payload);

  database& db_;
  std::vector<data_keys> keys_; // by shard
};

} // namespace caucus::storage
