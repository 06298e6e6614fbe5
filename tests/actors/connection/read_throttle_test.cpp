// Tests when the node pauses reading from a client's socket.
#include "actors/connection/read_throttle.hpp"

#include <doctest/doctest.h>

namespace read_throttle_test {

using namespace caucus;

TEST_CASE("under overload, only quiet sockets are read ahead") {
  const read_throttle throttle;
  CHECK(throttle.credit(9, false, 0) == limits::read_ahead_messages);
  CHECK(throttle.credit(0, true, 0) == limits::read_ahead_messages);
  CHECK(throttle.credit(1, true, 0) == 1);
}

TEST_CASE("a client that honours the retry delay is never paused") {
  read_throttle throttle;
  for (mono_ms now = 1000; now < 60'000; now += 800) {
    CHECK_FALSE(throttle.on_rejection(now, 1400, now));
    // This command was already in flight when the previous one was rejected, so
    // it does not count as ignoring the retry delay.
    CHECK_FALSE(throttle.on_rejection(now + 50, 600, now + 200));
  }
  CHECK(throttle.credit(0, false, 60'000) == limits::read_ahead_messages);
}

TEST_CASE("after a bounded pause, each success allows one more call") {
  read_throttle throttle;
  throttle.on_rejection(1000, 800, 1000);
  for (std::size_t i = 0; i < limits::early_commands_max; ++i)
    CHECK_FALSE(throttle.on_rejection(1200, 800, 1200));
  CHECK(throttle.on_rejection(1200, 800, 1200));
  CHECK(throttle.credit(0, false, 1800) == 0);
  for (int i = 0; i < 1000; ++i)
    throttle.on_rejection(1200, 800, 1200);
  const auto end = 1200 + in_ms(limits::read_pause_max);
  CHECK(throttle.pause_ends() == end);
  CHECK(throttle.credit(0, false, end) == 1);
  CHECK(throttle.credit(1, false, end) == 0);
  throttle.on_success();
  CHECK(throttle.credit(1, false, end) == 1);
  CHECK(throttle.credit(9, false, end + in_ms(limits::read_throttle_time))
        == limits::read_ahead_messages);
}

} // namespace read_throttle_test
