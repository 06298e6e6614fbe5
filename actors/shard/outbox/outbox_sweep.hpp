// Sequences the processing of one shard's outbox (its table of pending
// cross-shard updates), without I/O.
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits.hpp"

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace caucus {

/// The outbox worker's next action for a shard. The worker reports the result
/// back to `outbox_sweep`.
struct sweep_step {
  enum class kind : std::uint8_t {
    wait,   // work is still in flight
    rest,   // nothing to do until `wake`
    read,   // read rows after `after`, then call `found` or `read_failed`
    work,   // process `rows`, calling `row_done` for each
    finish, // delete `done` from the outbox, then call `finished`
    retry,  // some rows have failed: call `retry_due` later
  };
  kind action = kind::wait;
  std::uint64_t after = 0;
  std::vector<outbox_row> rows{};
  std::vector<std::uint64_t> done{};
};

/// Processes the outbox, a table of pending cross-shard updates, one page at a
/// time. Failed rows stay in the outbox without blocking later rows, and are
/// retried by the next pass from the start.
class outbox_sweep {
public:
  /// Call this when the outbox has new rows.
  [[nodiscard]] sweep_step wake() {
    if (state_ == state::busy) {
      again_ = true;
      return {};
    }
    return read();
  }

  /// Accepts the result of a read that requested `limit` rows.
  [[nodiscard]] sweep_step found(std::vector<outbox_row> rows,
                                 std::size_t limit
                                 = limits::outbox_worker_window) {
    window_full_ = rows.size() >= limit;
    if (rows.empty())
      return end_of_window();
    cursor_ = rows.back().row;
    open_ = rows.size();
    return {.action = sweep_step::kind::work, .rows = std::move(rows)};
  }

  [[nodiscard]] sweep_step read_failed() {
    window_full_ = false;
    return finished(false);
  }

  /// Records the result for one outbox row. A failed row is retried later.
  [[nodiscard]] sweep_step row_done(std::uint64_t row, bool ok) {
    if (ok)
      done_.push_back(row);
    else
      failed_ = true;
    if (--open_ > 0)
      return {};
    if (done_.empty())
      return end_of_window();
    return {.action = sweep_step::kind::finish,
            .done = std::exchange(done_, {})};
  }

  /// Records whether the `finish` step deleted the completed rows.
  [[nodiscard]] sweep_step finished(bool ok) {
    failed_ = failed_ || !ok;
    return end_of_window();
  }

  /// Call this when the retry timer fires.
  [[nodiscard]] sweep_step retry_due() {
    is_retry_due_ = failed_;
    // While newer outbox rows are in progress, the retry follows them.
    return state_ == state::waiting ? end_of_window() : sweep_step{};
  }

  /// Whether rows await a retry. The caller must then call `retry_due` later,
  /// even if new rows keep the sweep busy.
  [[nodiscard]] bool has_failed() const noexcept { return failed_; }

  /// Whether a page of outbox rows is being read or processed.
  [[nodiscard]] bool is_busy() const noexcept { return state_ == state::busy; }

  /// Whether the last page left rows to do: it was full, or a row has failed.
  [[nodiscard]] bool is_behind() const noexcept { return is_behind_; }

private:
  enum class state : std::uint8_t { resting, busy, waiting };

  sweep_step read() {
    state_ = state::busy;
    again_ = false;
    return {.action = sweep_step::kind::read, .after = cursor_};
  }

  sweep_step end_of_window() {
    is_behind_ = failed_ || window_full_;
    if (!window_full_ && std::exchange(is_retry_due_, false)) {
      failed_ = false;
      cursor_ = 0;
      return read();
    }
    if (again_ || window_full_)
      return read();
    state_ = failed_ ? state::waiting : state::resting;
    return {failed_ ? sweep_step::kind::retry : sweep_step::kind::rest};
  }

  state state_ = state::resting;
  /// The id of the last outbox row read in the current pass.
  std::uint64_t cursor_ = 0;
  bool again_ = false; // rows may have been added since the last read
  /// Some rows up to the cursor have failed, and are still in the outbox.
  bool failed_ = false;
  bool window_full_ = false;
  bool is_behind_ = false;
  bool is_retry_due_ = false;
  std::size_t open_ = 0; // rows of this page that are still in flight
  std::vector<std::uint64_t> done_;
};

} // namespace caucus
