// Tests how the watchdog tells blocked threads from busy and idle ones.
#include "support/watchdog.hpp"

#include <doctest/doctest.h>

#include <functional>

namespace watchdog_test {

using namespace caucus;

TEST_CASE("only work that does not advance counts as blocked") {
  watched_thread thread{"reading"};
  watchdog dog;
  const auto is_reported_after = [&](const std::function<void()>& work) {
    bool is_reported = false;
    for (int sample = 0; sample < 4; ++sample) {
      work();
      is_reported = dog.find_blocked(3).contains("reading");
    }
    return is_reported;
  };
  CHECK_FALSE(is_reported_after([] {}));
  thread.begin_work();
  CHECK_FALSE(is_reported_after([&] {
    thread.end_work();
    thread.begin_work();
  }));
  CHECK_FALSE(is_reported_after(watched_thread::note_progress));
  CHECK(is_reported_after([] {}));
  thread.end_work();
  CHECK(dog.find_blocked(3).empty());
}

} // namespace watchdog_test
