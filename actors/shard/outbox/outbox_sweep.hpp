// Decides the order of work on one outbox.
#pragma once

#include "model/conversations/message.hpp"
#include "model/limits.hpp"

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

namespace caucus {

/// What the outbox worker must do next for a shard. It reports back to the
/// sweep.
struct sweep_step {
  enum class kind : std::uint8_t {
    wait,   // until the work under way is done
    rest,   // nothing to do until `wake`
    read,   // read rows after `after`, then call `found` or `read_failed`
    work,   // work on `rows`, then call `row_done` for each of them
    finish, // delete `done` from the outbox, then call `finished`
    retry,  // some rows have failed: call `retry_due` later
  };
  kind action = kind::wait;
  std::uint64_t after = 0;
  std::vector<outbox_row> rows{};
  std::vector<std::uint64_t> done{};
};

/// Works through the outbox one page of rows at a time. Rows that fail stay in
/// the outbox and do not block later ones. The next sweep from the start tries
/// them again. Has no clock and no actor.
class outbox_sweep {
public:
  /// The outbox has new rows.
  [[nodiscard]] sweep_step wake() {
    if (state_ == state::busy) {
      again_ = true;
      return {};
    }
    return read();
  }

  /// The rows that a read has found. `limit`: how many the read asked for.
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

  /// The work on a row has ended. If not `ok`, it must be tried again.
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

  /// The rows in `done` were deleted from the outbox. Not `ok`: this failed.
  [[nodiscard]] sweep_step finished(bool ok) {
    failed_ = failed_ || !ok;
    return end_of_window();
  }

  /// Time to try the failed rows again.
  [[nodiscard]] sweep_step retry_due() {
    if (state_ != state::waiting)
      return {}; // busy with newer rows; the retry follows them
    failed_ = false;
    cursor_ = 0;
    return read();
  }

  /// A page of rows is being read or worked on.
  [[nodiscard]] bool is_busy() const noexcept { return state_ == state::busy; }

private:
  enum class state : std::uint8_t { resting, busy, waiting };

  sweep_step read() {
    state_ = state::busy;
    again_ = false;
    return {.action = sweep_step::kind::read, .after = cursor_};
  }

  sweep_step end_of_window() {
    if (again_ || window_full_)
      return read();
    state_ = failed_ ? state::waiting : state::resting;
    return {failed_ ? sweep_step::kind::retry : sweep_step::kind::rest};
  }

  state state_ = state::resting;
  /// Rows up to this one were read in the current sweep.
  std::uint64_t cursor_ = 0;
  bool again_ = false; // rows may have come since the last read began
  /// Some rows up to the cursor have failed, and are still in the outbox.
  bool failed_ = false;
  bool window_full_ = false;
  std::size_t open_ = 0; // rows of the page that are still in work
  std::vector<std::uint64_t> done_;
};

} // namespace caucus
