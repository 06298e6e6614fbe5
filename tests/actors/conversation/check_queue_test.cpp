// Tests the order and the limits of messages that wait for a moderation
// webhook.
#include "actors/conversation/check_queue.hpp"

#include <doctest/doctest.h>

namespace caucus::check_queue_test {

/// Returns a queue in which each message names the previous one as its
/// predecessor. A message's number is also its caller and idempotency key.
check_queue<std::size_t> queue_of(std::size_t count) {
  check_queue<std::size_t> queue;
  for (std::size_t i = 1; i <= count; ++i)
    queue.push(
      {"rules",
       append_message{.cid = std::to_string(i),
                      .follows = message_key{.cid = std::to_string(i - 1)}},
       i});
  return queue;
}

TEST_CASE(
  "a moderated message waits for its predecessor, and skips a rejected one") {
  auto queue = queue_of(2);
  auto* first = queue.start_next(0);
  queue.start_next(0)->verdict = check_verdict{check_action::allow};
  CHECK_FALSE(queue.pop().has_value());
  first->verdict = check_verdict{check_action::refuse};
  CHECK(queue.pop().value().caller == 1);
  const auto second = get<append_message>(queue.pop().value().command);
  CHECK(second.follows->cid == "0");
  CHECK(queue.empty());
}

TEST_CASE("a message beyond the moderation window waits for a limited time") {
  auto queue = queue_of(limits::check_window + 1);
  for (std::size_t i = 0; i < limits::check_window; ++i)
    queue.start_next(0)->verdict = check_verdict{check_action::allow};
  CHECK(queue.start_next(0) == nullptr);
  for (std::size_t i = 1; i <= limits::check_window; ++i)
    CHECK(queue.pop().value().caller == i);
  CHECK(queue.start_next(in_ms(limits::check_wait_max) + 1) == nullptr);
  CHECK(queue.pop().value().error == errc::rate_limited);
}

} // namespace caucus::check_queue_test
