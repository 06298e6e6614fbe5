// Tests the real actor clock, which needs threads. The test waits for
// conditions, never for a fixed time.
#include "actors/runtime/scheduler.hpp"

#include <caf/all.hpp>
#include <doctest/doctest.h>

#include <future>
#include <memory>
#include <vector>

namespace scheduler_test {

using namespace std::chrono_literals;

TEST_CASE("timers fire in deadline order, and cancelled ones are freed early") {
  std::vector<int> ran;
  std::promise<void> last;
  caf::actor_system_config config;
  caucus::load_scheduler(config);
  caf::actor_system system{config};
  auto& clock = system.clock();
  // Schedule the timers from the clock's own thread, so that none fires before
  // all are set.
  clock.schedule(caf::make_action([&] {
    const auto now = clock.now();
    clock.schedule(now + 4ms, caf::make_action([&] { last.set_value(); }));
    for (const int ms : {3, 1, 2})
      clock.schedule(now + ms * 1ms,
                     caf::make_action([&ran, ms] { ran.push_back(ms); }));
  }));
  last.get_future().wait();
  CHECK(ran == std::vector{1, 2, 3});

  auto held = std::make_shared<std::promise<void>>();
  auto released = held->get_future();
  auto action
    = caf::make_action([held = std::move(held)] { held->set_value(); });
  clock.schedule(clock.now() + 24h, std::move(action)).dispose();
  CHECK_THROWS_AS(released.get(), std::future_error);
}

} // namespace scheduler_test
