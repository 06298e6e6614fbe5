#include "actors/delivery/fanout/fan_out_queue.hpp"

#include <doctest/doctest.h>

namespace fan_out_queue_test {

using namespace caucus;

namespace {

fan_out frame_in(const char* conv, std::uint64_t seq, std::size_t bytes = 2) {
  return {std::make_shared<const std::vector<user_id>>(1, user_id{"ann"}),
          {{std::make_shared<const std::string>(bytes, 'x'),
            seq != 0 ? net::traffic::message : net::traffic::ephemeral,
            conv_id{conv}, message_seq{seq}}}};
}

/// Runs one round-robin turn of the queue. An event in the conversation "room"
/// reaches 100 connections, any other event reaches 2.
std::vector<net::outgoing> serve(fan_out_queue& queue) {
  std::vector<net::outgoing> served;
  queue.serve_next([&](const auto& next) -> std::size_t {
    served.push_back(next.frame.content.outgoing);
    return served.back().conv == conv_id{"room"} ? 100 : 2;
  });
  return served;
}

void fill(fan_out_queue& queue, const char* conv, std::uint64_t count) {
  for (std::uint64_t seq = 1; seq <= count; ++seq)
    REQUIRE(queue.push(frame_in(conv, seq), 0));
}

} // namespace

TEST_CASE("conversations get equal numbers of deliveries, each in its order") {
  fan_out_queue queue;
  fill(queue, "room", 500);
  fill(queue, "pair", 5000);
  std::map<std::string, std::uint64_t> newest;
  for (int i = 0; i < 204; ++i)
    for (const auto& next : serve(queue))
      CHECK(next.seq.value() == ++newest[next.conv.value()]);
  CHECK(newest["room"] == 1 + 4 * limits::fan_out_quantum);
  CHECK(newest["pair"] == 1 + 198 * limits::fan_out_quantum);
}

TEST_CASE("a quiet conversation does not wait behind a backlog") {
  fan_out_queue queue;
  fill(queue, "room", 500);
  serve(queue);
  fill(queue, "pair", 1);
  CHECK(serve(queue).front().conv == conv_id{"pair"});
}

TEST_CASE("a direct conversation does not wait for many groups that have one "
          "frame each") {
  fan_out_queue queue;
  for (int i = 0; i < 1000; ++i) {
    auto frame = frame_in(std::to_string(i).c_str(), 1);
    frame.users = std::make_shared<const std::vector<user_id>>(10);
    REQUIRE(queue.push(frame, 0));
  }
  serve(queue);
  fill(queue, "pair", 1);
  CHECK(serve(queue).front().conv == conv_id{"pair"});
}

TEST_CASE("only a conversation with a lasting backlog is throttled") {
  constexpr auto interval = in_ms(limits::fan_out_report_interval);
  fan_out_queue queue;
  fill(queue, "room", limits::fan_out_quantum + 21);
  serve(queue);
  serve(queue);
  fill(queue, "pair", 1);
  CHECK(queue.take_reports(interval - 1).empty());
  const auto reports = queue.take_reports(interval);
  REQUIRE(reports.size() == 1);
  CHECK(reports[0].conv == conv_id{"room"});
  CHECK(reports[0].interval_us
        == interval * 1000 / (1 + limits::fan_out_quantum));
  CHECK(reports[0].frames == 20);
  CHECK(queue.take_reports(interval + 1).empty());
}

TEST_CASE("a conversation that waits for its turn is slowed more and more") {
  constexpr auto interval = in_ms(limits::fan_out_report_interval);
  fan_out_queue queue;
  fill(queue, "room", 100);
  for (const auto now : {interval, 3 * interval})
    CHECK(queue.take_reports(now).at(0).interval_us * limits::fan_out_quantum
          == static_cast<std::uint64_t>(now) * 1000);
}

TEST_CASE("beyond the limit, the longest queue is replaced by its latest seq") {
  constexpr auto part = limits::fan_out_bytes_max / 8;
  fan_out_queue queue;
  fill(queue, "pair", 1);
  for (std::uint64_t seq = 1; seq <= 8; ++seq)
    CHECK(queue.push(frame_in("room", seq, part), 0));
  CHECK(serve(queue).front().conv == conv_id{"pair"});
  const auto heads = serve(queue).front();
  CHECK(heads.frame->find("heads") != std::string::npos);
  CHECK(heads.seq == message_seq{8});
  CHECK(queue.empty());
  CHECK(queue.bytes() == 0);
}

TEST_CASE("if `heads` cannot replace the dropped frames, clients must sync") {
  fan_out_queue queue;
  auto typing = frame_in("room", 0, limits::fan_out_bytes_max);
  typing.is_typing = true;
  CHECK(queue.push(typing, 0));
  CHECK(queue.empty());
  auto removal = frame_in("room", 1, limits::fan_out_bytes_max);
  removal.leaves = true;
  CHECK_FALSE(queue.push(removal, 0));
  CHECK(queue.empty());
}

TEST_CASE("a fan-out turn has as many deliveries as fit into its time slice") {
  constexpr auto turn_ms = in_ms(limits::fan_out_turn_time);
  for (const std::size_t per_ms : {100U, 800U}) {
    turn_budget budget;
    mono_ms now = 0;
    std::size_t spent = 0;
    for (int turn = 0; turn < 20; ++turn) {
      for (spent = 0; !budget.is_spent(); spent += per_ms, ++now)
        budget.spend(per_ms);
      budget.measure();
      budget.begin_turn(now);
    }
    CHECK(spent / per_ms >= turn_ms - 2);
    CHECK(spent / per_ms <= turn_ms + 2);
  }
}

} // namespace fan_out_queue_test
