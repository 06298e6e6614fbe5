// Tests the processing order of a shard's outbox, its persistent queue of
// updates for other shards.
#include "actors/shard/outbox/outbox_sweep.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

namespace outbox_sweep_test {

using namespace caucus;
using kind = sweep_step::kind;

namespace {

std::vector<outbox_row> rows(std::uint64_t from, std::uint64_t to) {
  std::vector<outbox_row> out;
  for (auto i = from; i <= to; ++i)
    out.push_back({i, user_id{"u" + std::to_string(i)}, {}});
  return out;
}

} // namespace

TEST_CASE("an outbox sweep reads, processes and deletes rows, then goes idle") {
  outbox_sweep sweep;
  auto step = sweep.wake();
  CHECK(step.action == kind::read);
  CHECK(step.after == 0);
  step = sweep.found(rows(1, 2));
  CHECK(step.action == kind::work);
  CHECK(step.rows.size() == 2);
  CHECK(sweep.row_done(2, true).action == kind::wait);
  step = sweep.row_done(1, true);
  CHECK(step.action == kind::finish);
  CHECK(step.done == std::vector<std::uint64_t>{2, 1});
  CHECK(sweep.finished(true).action == kind::rest);
}

TEST_CASE("an empty outbox needs no work") {
  outbox_sweep sweep;
  (void)sweep.wake();
  CHECK(sweep.found({}).action == kind::rest);
}

TEST_CASE("a full page is followed by the next one") {
  outbox_sweep sweep;
  (void)sweep.wake();
  (void)sweep.found(rows(1, limits::outbox_worker_window));
  sweep_step step;
  for (std::uint64_t i = 1; i <= limits::outbox_worker_window; ++i)
    step = sweep.row_done(i, true);
  step = sweep.finished(true);
  CHECK(step.action == kind::read);
  CHECK(step.after == limits::outbox_worker_window);
  CHECK(sweep.found({}).action == kind::rest);
}

TEST_CASE("new rows during a sweep cause one more read") {
  outbox_sweep sweep;
  (void)sweep.wake();
  CHECK(sweep.wake().action == kind::wait);
  CHECK(sweep.wake().action == kind::wait);
  (void)sweep.found(rows(1, 1));
  (void)sweep.row_done(1, true);
  const auto step = sweep.finished(true);
  CHECK(step.action == kind::read);
  CHECK(step.after == 1);
  CHECK(sweep.found({}).action == kind::rest);
}

TEST_CASE("a failed row waits for its retry and does not block others") {
  outbox_sweep sweep;
  (void)sweep.wake();
  (void)sweep.found(rows(1, 2));
  (void)sweep.row_done(1, false);
  CHECK(sweep.row_done(2, true).done == std::vector<std::uint64_t>{2});
  CHECK(sweep.finished(true).action == kind::retry);
  // A new outbox task is handled at once, although an earlier one has failed.
  auto step = sweep.wake();
  CHECK(step.action == kind::read);
  CHECK(step.after == 2);
  (void)sweep.found(rows(3, 3));
  CHECK(sweep.row_done(3, true).action == kind::finish);
  CHECK(sweep.finished(true).action == kind::retry);
  // The retry starts from the beginning of the outbox.
  step = sweep.retry_due();
  CHECK(step.action == kind::read);
  CHECK(step.after == 0);
  (void)sweep.found(rows(1, 1));
  CHECK(sweep.row_done(1, true).action == kind::finish);
  CHECK(sweep.finished(true).action == kind::rest);
}

TEST_CASE("a page whose rows have all failed deletes nothing") {
  outbox_sweep sweep;
  (void)sweep.wake();
  (void)sweep.found(rows(1, 1));
  CHECK(sweep.row_done(1, false).action == kind::retry);
}

TEST_CASE("a failed read or delete is repeated") {
  outbox_sweep sweep;
  (void)sweep.wake();
  CHECK(sweep.read_failed().action == kind::retry);
  CHECK(sweep.retry_due().action == kind::read);
  (void)sweep.found(rows(1, 1));
  (void)sweep.row_done(1, true);
  CHECK(sweep.finished(false).action == kind::retry);
}

TEST_CASE("a due retry waits while new rows are being processed") {
  outbox_sweep sweep;
  (void)sweep.wake();
  CHECK(sweep.read_failed().action == kind::retry);
  CHECK(sweep.wake().action == kind::read);
  CHECK(sweep.retry_due().action == kind::wait);
  CHECK(sweep.wake().action == kind::wait); // new rows never stop coming
  (void)sweep.found(rows(5, 5));
  (void)sweep.row_done(5, true);
  const auto step = sweep.finished(true);
  CHECK(step.action == kind::read);
  CHECK(step.after == 0);
  CHECK(sweep.is_behind());
  CHECK(sweep.found({}).action == kind::rest);
  CHECK_FALSE(sweep.is_behind());
}

} // namespace outbox_sweep_test
