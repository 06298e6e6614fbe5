// Finds the entries that are older than their conversation keeps them.
#pragma once

#include "model/log/command.hpp"
#include "storage/rocks/state_store.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace caucus {

/// The time by which an entry expires.
[[nodiscard]] unix_ms sent_time_of(const conv_entry& entry, unix_ms now);

struct expiry_work {
  std::vector<expire_entries> commands{};
  std::size_t rows = 0; // conversations that were read, and entries that expire
};

/// One pass over a shard's conversations, in bounded steps. Reads the disk.
class expiry_scan {
public:
  /// `keep` is `--keep-messages`. With 0, only groups with a time of their own
  /// are read. Entries expire by `now`, so the pass ends under any load.
  expiry_scan(storage::state_store& store, shard_id shard,
              std::chrono::seconds keep, unix_ms now)
    : store_(store), shard_(shard), keep_(keep), now_(now) {}

  /// Wait for its commands before the next step. If one fails, a later step or
  /// pass finds it again.
  [[nodiscard]] expiry_work take_step();

  [[nodiscard]] std::chrono::seconds keep() const noexcept { return keep_; }
  [[nodiscard]] bool is_finished() const noexcept { return is_finished_; }
  /// How many it has looked at so far.
  [[nodiscard]] std::int64_t conversations() const noexcept {
    return conversations_;
  }

private:
  /// 0: for ever.
  [[nodiscard]] std::chrono::seconds
  keep_time_of(const conversation_row& conv) const;
  [[nodiscard]] message_seq find_first_kept(const conversation_row& conv);

  storage::state_store& store_;
  shard_id shard_;
  std::chrono::seconds keep_;
  unix_ms now_;
  bool is_finished_ = false;
  std::string after_; // the shard's last conversation that is done
  std::int64_t conversations_ = 0;
};

} // namespace caucus
