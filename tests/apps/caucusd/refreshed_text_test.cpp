// Tests the cache for the parts of /metrics that are slow to compute.
#include "apps/caucusd/metrics/refreshed_text.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <condition_variable>
#include <mutex>

namespace refreshed_text_test {

using namespace caucus::node;
using namespace std::chrono_literals;

TEST_CASE("the old text can be read while a new one is created") {
  std::mutex mutex;
  std::condition_variable changed;
  int made = 0;
  bool hangs = true; // like a disk that hangs
  refreshed_text text{[&] {
                        std::unique_lock guard{mutex};
                        ++made;
                        changed.notify_all();
                        changed.wait(guard,
                                     [&] { return made == 1 || !hangs; });
                        return std::to_string(made);
                      },
                      1ms};
  CHECK(text.get() == "1");
  std::unique_lock guard{mutex};
  CHECK(changed.wait_for(guard, 10s, [&] { return made == 2; }));
  CHECK(text.get() == "1");
  hangs = false;
  changed.notify_all();
  CHECK(changed.wait_for(guard, 10s, [&] { return made >= 4; }));
  guard.unlock();
  CHECK(std::stoi(text.get()) >= 2);
}

} // namespace refreshed_text_test
