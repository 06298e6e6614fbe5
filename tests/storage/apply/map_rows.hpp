// Stores rows in a map, to test the state machine without RocksDB.
#pragma once

#include "storage/apply/state_machine.hpp"
#include "storage/format/records.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace caucus::test {

/// Rows are visible only after `commit`, as in RocksDB.
struct map_rows {
  using rows = std::map<std::string, std::string, std::less<>>;

  storage::row_found get(const std::string& key, std::string& value) {
    ++reads;
    if (fail_reads)
      return storage::row_found::failed;
    auto row = committed.find(key);
    if (row == committed.end())
      return storage::row_found::no;
    value = row->second;
    return storage::row_found::yes;
  }

  bool find_keys(const std::string& begin, const std::string& end,
                 std::vector<std::string>& keys) const {
    const auto last = committed.lower_bound(end);
    for (auto row = committed.lower_bound(begin); row != last; ++row)
      keys.push_back(row->first);
    return !fail_reads;
  }

  void erase(const storage::key_ranges& ranges) {
    for (const auto& [begin, end] : ranges)
      committed.erase(committed.lower_bound(begin), committed.lower_bound(end));
  }

  void commit(const storage::row_changes& changes) {
    for (const auto& [key, value] : changes) {
      writes += value ? 1 : 0;
      if (value)
        committed[key] = *value;
      else
        committed.erase(key);
    }
  }

  rows committed;
  std::size_t reads = 0;
  std::size_t writes = 0;
  bool fail_reads = false;
};

/// The tables of a shard, with a state machine.
struct machine_fixture {
  explicit machine_fixture(shard_id which) : shard(which) {}

  apply_result apply(const command& command) {
    return storage::state_machine{view, shard, storage::first_generation}.apply(
      command, log_index{++index}, cluster_version);
  }

  /// Ends the batch of the commands so far.
  void end_batch() {
    rows.erase(view.erased());
    rows.commit(view.changes());
    view.done();
  }

  /// Runs one command in its own batch.
  apply_result run(const command& command) {
    auto result = apply(command);
    end_batch();
    return result;
  }

  /// Returns a row as a reader finds it after the batch.
  template <class Row>
  std::optional<Row> row(const std::string& key) {
    auto found = rows.committed.find(key);
    Row result;
    if (found == rows.committed.end()
        || !storage::decode(found->second, result))
      return std::nullopt;
    return result;
  }

  shard_id shard;
  version_number cluster_version = newest_version;
  std::uint64_t index = 0; // each command has its own entry
  storage::data_keys keys{shard};
  map_rows rows;
  storage::apply_view view{
    [this](const std::string& key, std::string& value) {
      return rows.get(key, value);
    },
    [this](const auto& begin, const auto& end, auto& keys) {
      return rows.find_keys(begin, end, keys);
    }};
};

} // namespace caucus::test
