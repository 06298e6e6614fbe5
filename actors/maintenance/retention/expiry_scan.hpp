// Finds the messages and other entries that are older than their conversation's
// retention period.
#pragma once

#include "model/log/command.hpp"
#include "storage/rocks/state_store.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace caucus {

/// Returns the timestamp from which a conversation entry's retention period is
/// measured.
[[nodiscard]] unix_ms sent_time_of(const conv_entry& entry, unix_ms now);

struct expiry_work {
  std::vector<expire_entries> commands{};
  std::size_t rows = 0; // conversations read plus entries expired
};

/// One pass over a shard's conversations, in bounded steps. Reads the disk.
class expiry_scan {
public:
  /// `keep` is the server's retention period, `--keep-messages`. If it is 0,
  /// only groups with their own retention period are scanned. `now` is fixed
  /// for the whole pass, so the pass terminates under any write load.
  expiry_scan(storage::state_store& store, shard_id shard,
              std::chrono::seconds keep, unix_ms now)
    : store_(store), shard_(shard), keep_(keep), now_(now) {}

  /// Returns the next batch of commands; wait for them before calling again. A
  /// later step or pass repeats any command that fails.
  [[nodiscard]] expiry_work take_step();

  [[nodiscard]] std::chrono::seconds keep() const noexcept { return keep_; }
  [[nodiscard]] bool is_finished() const noexcept { return is_finished_; }
  /// The number of conversations scanned so far.
  [[nodiscard]] std::int64_t conversations() const noexcept {
    return conversations_;
  }

private:
  /// Returns the conversation's effective retention period; 0 means unlimited.
  [[nodiscard]] std::chrono::seconds
  keep_time_of(const conversation_row& conv) const;
  [[nodiscard]] message_seq find_first_kept(const conversation_row& conv);

  storage::state_store& store_;
  shard_id shard_;
  std::chrono::seconds keep_;
  unix_ms now_;
  bool is_finished_ = false;
  std::string after_; // the last fully scanned conversation
  std::int64_t conversations_ = 0;
};

} // namespace caucus
