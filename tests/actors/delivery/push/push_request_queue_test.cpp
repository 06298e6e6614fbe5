// Tests the order and the quotas of push requests.
#include "actors/delivery/push/push_request_queue.hpp"

#include <doctest/doctest.h>

namespace push_request_queue_test {

using namespace caucus;

std::size_t start_all(push_request_queue& queue) {
  std::size_t started = 0;
  while (queue.pop())
    ++started;
  return started;
}

TEST_CASE("push request queue: a user at the quota does not delay others") {
  const user_id ann{"ann"};
  const user_id eve{"eve"};
  push_request_queue queue{limits::push_requests_min};
  for (std::uint64_t number = 1; number <= 20; ++number)
    queue.push(eve, false, number);
  CHECK(start_all(queue) == 8);
  CHECK(queue.count(eve) == 20);
  queue.push(ann, false, 21);
  REQUIRE(queue.pop().value_or(0) == 21);
  queue.finish(ann, false);
  CHECK(queue.count(ann) == 0);
  CHECK(start_all(queue) == 0);
  queue.finish(eve, false);
  CHECK(queue.pop().value_or(0) == 9);
}

TEST_CASE("push request queue: well-known push services have reserved slots") {
  push_request_queue queue{limits::push_requests_min};
  std::uint64_t number = 0;
  for (const bool is_to_vendor : {false, true})
    for (int i = 0; i < 100; ++i)
      queue.push(user_id{"u" + std::to_string(i)}, is_to_vendor, ++number);
  CHECK(start_all(queue)
        == limits::push_requests_min + limits::push_vendor_requests_min);
  queue.finish(user_id{"u0"}, true);
  CHECK(queue.count_to_vendors() == 99);
  CHECK(queue.pop().value_or(0) == 101 + limits::push_vendor_requests_min);
}

} // namespace push_request_queue_test
