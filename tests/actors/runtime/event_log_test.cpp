// Tests that many similar events become one log line.
#include "actors/runtime/event_log.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

namespace event_log_test {

using namespace caucus;

namespace {

constexpr mono_ms gather = in_ms(limits::event_gather);
constexpr mono_ms repeat = in_ms(limits::event_repeat_min);

} // namespace

TEST_CASE("64 shards that change at once are logged in one line") {
  event_log events;
  for (std::uint64_t shard = 0; shard < 64; ++shard)
    if (shard != 13)
      events.add(log_level::info, "leader_gained", {"shard", shard},
                 "this node leads them now");
  CHECK(events.take(1000).empty()); // waits for more events to batch
  const auto lines = events.take(1000 + gather);
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].level == log_level::info);
  CHECK(lines[0].text
        == "msg=leader_gained shards=0-12,14-63 reason=\"this node leads them "
           "now\"");
}

TEST_CASE("a repeated event is logged at intervals, with its count") {
  event_log events;
  mono_ms now = 1000;
  std::size_t lines = 0;
  std::string last;
  for (; now < 1000 + 3 * repeat; now += 100) {
    events.add(log_level::warning, "retry_given_up", {"shard", 3});
    for (const auto& line : events.take(now)) {
      ++lines;
      last = line.text;
    }
  }
  CHECK(lines == 3);
  CHECK(last
        == "msg=retry_given_up shard=3 times=" + std::to_string(repeat / 100));
}

TEST_CASE("a reason cannot break out of its line") {
  event_log events;
  events.add(log_level::error, "actor_failed", {}, "a \"b\"\nmsg=c");
  const auto lines = events.take_all();
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].text == "msg=actor_failed reason=\"a 'b' msg=c\"");
  CHECK(events.take_all().empty());
}

} // namespace event_log_test
