// Tests the round-robin scheduling and the budget of background tasks.
#include "actors/maintenance/schedule.hpp"

#include <doctest/doctest.h>

#include <set>

namespace schedule_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

constexpr shard_id home{3};

struct one_task {
  one_task() { schedule.set_leading(home, true); }

  maintenance_schedule schedule{1};
};

/// Two maintenance tasks. Task 0 sends ten commands per step in every shard.
/// Task 1 sends at most one per step, and only in the shard `home`.
struct two_tasks {
  two_tasks() {
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      schedule.set_leading(shard_id{i}, true);
  }

  /// Simulates one second. Returns the number of commands that each task sent.
  std::array<std::size_t, 2> run_a_second(bool is_second_busy) {
    std::array<std::size_t, 2> sent{};
    for (const auto end = now + 1000; now < end; ++now)
      while (const auto turn = schedule.begin_turn(now)) {
        std::size_t commands = 10;
        if (turn->task == 1)
          commands = is_second_busy && turn->shard == home ? 1 : 0;
        else
          served.insert(turn->shard);
        if (commands > 0)
          schedule.charge({.commands = commands}, now);
        schedule.finish(*turn, commands > 0 ? 0s : limits::job_poll, now);
        sent[turn->task] += commands;
      }
    return sent;
  }

  maintenance_schedule schedule{2};
  std::set<shard_id> served; // the shards that task 0 has worked on
  mono_ms now = 0;
};

} // namespace

TEST_CASE_FIXTURE(one_task, "a task runs only while the node is the leader") {
  schedule.finish(schedule.begin_turn(0).value(), 0ms, 0);
  schedule.set_leading(home, false);
  CHECK_FALSE(schedule.begin_turn(0));
  CHECK(schedule.next_turn_at() == INT64_MAX);
}

TEST_CASE_FIXTURE(one_task,
                  "a new term restarts a task once its old step has ended") {
  const auto old = schedule.begin_turn(0).value();
  schedule.set_leading(home, false);
  schedule.set_leading(home, true);
  CHECK_FALSE(schedule.begin_turn(0));
  schedule.finish(old, 0ms, 0);
  const auto next = schedule.begin_turn(0).value();
  CHECK(next.is_first);
  schedule.finish(next, 0ms, 0);
  CHECK_FALSE(schedule.begin_turn(0).value().is_first);
}

TEST_CASE_FIXTURE(one_task,
                  "a step waits until the budget covers the previous step") {
  const auto turn = schedule.begin_turn(5000).value();
  schedule.charge({limits::maintenance_rows_per_second,
                   limits::maintenance_commands_per_second},
                  5000);
  schedule.finish(turn, 0ms, 5000);
  CHECK(schedule.next_turn_at() == 7000);
  CHECK_FALSE(schedule.begin_turn(6999));
  CHECK(schedule.begin_turn(7000));
}

TEST_CASE_FIXTURE(one_task,
                  "progress outlasts a failure, and ends with the work") {
  const auto turn = schedule.begin_turn(0).value();
  schedule.charge({.rows = 7}, 0);
  schedule.finish(turn, std::nullopt, 0);
  CHECK(schedule.progress(0, home) == 7);
  CHECK(schedule.next_turn_at() == in_ms(limits::job_poll));
  schedule.finish(schedule.begin_turn(1010).value(), limits::job_poll, 1010);
  CHECK(schedule.progress(0, home) == 0);
  CHECK(schedule.next_turn_at() == 2000);
}

TEST_CASE_FIXTURE(two_tasks,
                  "a task alone gets the whole budget, and two get half each") {
  constexpr auto budget = limits::maintenance_commands_per_second;
  CHECK(run_a_second(false)[0] == budget);
  for (const auto commands : run_a_second(true)) {
    CHECK(commands >= budget / 2 - 10);
    CHECK(commands <= budget / 2 + 10);
  }
  CHECK(served.size() == limits::shard_count);
}

} // namespace schedule_test
