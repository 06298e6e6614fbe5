#include "actors/conversation/pacer.hpp"
#include "tests/fixtures/actors/fake_node.hpp"

#include <doctest/doctest.h>

#include <limits>

namespace pacer_test {

using namespace caucus;
using namespace caucus::test;

namespace {

constexpr mono_ms start = 100'000;
constexpr auto target = in_ms(limits::fan_out_backlog_target);

} // namespace

TEST_CASE("without a backlog report, entries are not delayed") {
  pacer pace;
  pace.count_entry(start);
  CHECK(pace.wait_ms(start, 4000) == 0);
}

TEST_CASE("entries wait for the backlog, and then for each other") {
  pacer pace;
  pace.on_report({{}, 10'000, 50}, start);
  CHECK(pace.wait_ms(start) == 500 - target);
  CHECK(pace.wait_ms(start, 3) == 530 - target);
  pace.count_entry(start);
  CHECK(pace.wait_ms(start) == 510 - target);
}

TEST_CASE("the slowest relay sets the pace") {
  pacer pace;
  pace.on_report({{}, 10'000, 50}, start);
  pace.on_report({{}, 1'000, 2}, start);
  CHECK(pace.wait_ms(start, 3) == 530 - target);
}

TEST_CASE("the delay caused by a backlog report is bounded") {
  pacer pace;
  pace.on_report({{},
                  std::numeric_limits<std::uint64_t>::max(),
                  std::numeric_limits<std::uint32_t>::max()},
                 start);
  CHECK(pace.wait_ms(start) > 0);
  CHECK(pace.wait_ms(start + in_ms(limits::pacing_time), 4000) == 0);
}

TEST_CASE_FIXTURE(
  fake_node, "a busy sender is slowed, then refused, and a quiet one passes") {
  const conv_id conv{"g:1"};
  disk->add_group(conv.value(), {"ann", "bob"});
  REQUIRE(ask_conv("ann", conv, frame::typing_set{conv, true}));
  tell(services->actors.router, slow_down{conv, 100'000, 3});
  run();
  const auto client = new_client();
  const auto send = [&](const char* user, const std::string& cid) {
    tell(client, cid,
         conv_call{conv, user_id{user}, connection_id{1}, message(conv, cid)});
    run();
  };
  for (int i = 0; i < 6; ++i)
    send("ann", "a" + std::to_string(i));
  send("bob", "b");
  CHECK(events("message").empty());
  REQUIRE(responses->size() == 1);
  CHECK(responses->front().label == "a5");
  CHECK(responses->front().error == errc::rate_limited);
  advance(limits::pacing_time);
  CHECK(events("message").size() == 6);
  CHECK(services->metrics.frames.sends_delayed == 6);
  CHECK(services->metrics.frames.sends_rejected == 1);
}

TEST_CASE_FIXTURE(fake_node,
                  "an entry that is delayed too long by pauses is rejected") {
  const conv_id conv{"g:1"};
  disk->add_group(conv.value(), {"ann"});
  REQUIRE(ask_conv("ann", conv, frame::typing_set{conv, true}));
  const auto pause = [&] {
    tell(services->actors.router, slow_down{conv, 100'000, 100});
    run();
    advance(limits::fan_out_report_interval);
  };
  pause();
  tell(new_client(), std::string{"a"},
       conv_call{conv, user_id{"ann"}, connection_id{1}, message(conv, "a")});
  for (int i = 0;
       i <= limits::pacing_wait_max / limits::fan_out_report_interval; ++i)
    pause();
  REQUIRE(responses->size() == 1);
  CHECK(responses->front().error == errc::rate_limited);
  advance(limits::pacing_time);
  CHECK(events("message").empty());
}

} // namespace pacer_test
