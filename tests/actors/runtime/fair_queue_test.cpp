#include "actors/runtime/fair_queue.hpp"

#include <doctest/doctest.h>

#include <string>

namespace fair_queue_test {

using namespace caucus;

namespace {

using queue = fair_queue<int, std::string>;

std::string all_of(queue& jobs) {
  std::string out;
  while (const auto job = jobs.pop())
    out += *job + ' ';
  return out;
}

} // namespace

TEST_CASE(
  "keys are served round-robin, and the jobs of each key stay in order") {
  queue jobs{10};
  for (const char* one : {"a1", "a2", "a3", "a4"})
    CHECK_FALSE(jobs.push(1, one));
  CHECK(jobs.pop() == "a1");
  CHECK_FALSE(jobs.push(2, "b1"));
  CHECK_FALSE(jobs.push(2, "b2"));
  CHECK_FALSE(jobs.push(3, "c1"));
  CHECK(all_of(jobs) == "a2 b1 c1 a3 b2 a4 ");
}

TEST_CASE("a full queue drops the newest job of the key with the most jobs") {
  queue jobs{3};
  for (const char* one : {"a1", "a2", "a3"})
    jobs.push(1, one);
  CHECK(jobs.push(2, "b1") == "a3");
  CHECK(jobs.push(1, "a4") == "a4");
  CHECK(jobs.push(3, "c1") == "a2");
  CHECK(jobs.push(4, "d1") == "d1"); // no other key has more jobs
  CHECK(all_of(jobs) == "a1 b1 c1 ");
}

} // namespace fair_queue_test
