// Makes a shard usable again after some ranges of its rows were lost.
#pragma once

#include "storage/format/keys.hpp"
#include "storage/repair/repair.hpp"
#include "storage/rocks/database.hpp"

#include <map>
#include <set>

namespace caucus::storage {

/// Fills the gaps in a shard's tables from other copies, repairs what stays
/// missing, and applies the rest of the Raft log. Call `fill`, `repair` and
/// `apply` in this order, right after the tables were installed. When all
/// shards are in place, pass the report to `trace_lost_rows`.
///
/// All functions block, and throw std::runtime_error on disk errors.
class shard_patch {
public:
  /// `db` and `report` must outlive this object.
  shard_patch(database& db, shard_id shard, row_gaps gaps,
              repair_report& report);

  /// Another copy of the shard's tables.
  struct donor {
    const rocks_handles& handles;
    data_keys keys;
    row_gaps gaps{};
    bool is_current = false; // it has applied the same commands
  };

  /// Copies the missing rows that `from` has. Pass the current copies first,
  /// and then the newest.
  void fill(const donor& from);

  /// Does nothing if current copies have filled all gaps.
  void repair();

  /// Applies Raft log entries. A command that fails for lack of a lost row
  /// gives all later messages of its conversation other seqs than they had. So
  /// from then on, this skips the commands that refer to those messages.
  void apply(const std::vector<log_entry>& entries);

private:
  [[nodiscard]] bool is_doubtful(const std::string& key) const;
  [[nodiscard]] bool is_affected(const conv_id& conv) const;
  [[nodiscard]] message_seq find_head(const conv_id& conv) const;
  void report_outdated();
  void distrust_seqs(const conv_id& conv, message_seq after);
  void prepare_append(append_message& message, std::vector<std::string>& batch);
  void apply_adapted(log_entry entry);

  database& db_;
  shard_id shard_;
  data_keys keys_;
  repair_report& report_;
  row_gaps unfilled_;
  row_gaps doubtful_; // unfilled, or filled from an older copy
  bool has_older_rows_ = false;
  /// Later seqs of these conversations may differ from the original ones.
  std::map<conv_id, message_seq> trusted_through_;
  std::set<conv_id> inspected_;
};

} // namespace caucus::storage
