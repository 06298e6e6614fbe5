// Tests the cache of Raft log entries for followers that are behind.
#include "actors/replica/catch_up_cache.hpp"

#include <doctest/doctest.h>

namespace catch_up_cache_test {

using namespace caucus;

namespace {

std::vector<log_entry> run(std::uint64_t from, std::uint64_t to) {
  std::vector<log_entry> out;
  for (auto i = from; i <= to; ++i)
    out.push_back({log_index{i}, log_term{1}, entry_kind::command,
                   std::make_shared<const std::string>("x")});
  return out;
}

/// Requests the entries from `from` to `to`, as Raft does. The log ends at
/// 1000.
std::vector<log_entry> ask(catch_up_cache& cache, std::uint64_t from,
                           std::uint64_t to, mono_ms now = 0) {
  return cache.range(log_index{from}, log_index{to}, log_index{1000}, now);
}

/// Completes the cache's next disk read with `count` Raft log entries.
void read(catch_up_cache& cache, std::uint64_t count, mono_ms now = 0) {
  auto job = cache.next_read();
  REQUIRE(job.has_value());
  auto from = job->from.value();
  cache.came(*job, run(from, from + count - 1), now);
}

} // namespace

TEST_CASE("missing entries are requested once and found on the next try") {
  catch_up_cache cache;
  CHECK(ask(cache, 10, 20).empty());
  CHECK(ask(cache, 10, 20).empty());
  auto job = cache.next_read();
  REQUIRE(job.has_value());
  CHECK(job->from == log_index{10});
  CHECK(job->to == log_index{1000});
  CHECK_FALSE(cache.next_read().has_value());
  CHECK(ask(cache, 10, 20).empty()); // still being read
  cache.came(*job, run(10, 100), 0);
  auto found = ask(cache, 10, 20);
  REQUIRE(found.size() == 11);
  CHECK(found.front().index == log_index{10});
  CHECK(found.back().index == log_index{20});
  CHECK_FALSE(cache.next_read().has_value());
}

TEST_CASE("a range ends at the end of its block") {
  catch_up_cache cache;
  ask(cache, 10, 20);
  read(cache, 5);
  CHECK(ask(cache, 12, 20).size() == 3);
}

TEST_CASE("reading past the middle of a block requests the next block") {
  catch_up_cache cache;
  ask(cache, 1, 10);
  read(cache, 100);
  CHECK(ask(cache, 40, 49).size() == 10);
  CHECK_FALSE(cache.next_read().has_value());
  CHECK(ask(cache, 60, 69).size() == 10);
  read(cache, 100);
  CHECK(ask(cache, 101, 110).size() == 10); // this block was read ahead
}

TEST_CASE("nothing is read ahead beyond the entries that are only on disk") {
  catch_up_cache cache;
  ask(cache, 901, 910);
  read(cache, 100);
  CHECK(ask(cache, 990, 1000).size() == 11);
  CHECK_FALSE(cache.next_read().has_value());
}

TEST_CASE("a read is repeated if it failed or returned the wrong entries") {
  catch_up_cache cache;
  ask(cache, 10, 20);
  auto job = cache.next_read();
  cache.came(*job, run(12, 20), 0); // the first entries were deleted
  CHECK(cache.size() == 0);
  ask(cache, 10, 20);
  job = cache.next_read();
  REQUIRE(job.has_value());
  cache.came(*job, {}, 0);
  ask(cache, 10, 20);
  CHECK(cache.next_read().has_value());
}

TEST_CASE("a read of a replaced log is ignored") {
  catch_up_cache cache;
  ask(cache, 10, 20);
  auto old = cache.next_read();
  cache.clear();
  ask(cache, 10, 20);
  auto job = cache.next_read();
  REQUIRE(job.has_value());
  cache.came(*old, run(10, 20), 0);
  CHECK(cache.size() == 0);
  cache.came(*old, {}, 0);
  CHECK_FALSE(cache.next_read().has_value()); // the new read is in progress
  cache.came(*job, run(10, 20), 0);
  CHECK(cache.size() == 1);
}

TEST_CASE("the number of blocks is limited, and the least recently used one is "
          "dropped") {
  catch_up_cache cache;
  for (std::uint64_t i = 0; i <= limits::follower_reads_max; ++i) {
    ask(cache, 1 + 100 * i, 10 + 100 * i, static_cast<mono_ms>(i));
    if (i == 1)
      ask(cache, 1, 10, 2); // uses the first block again
    read(cache, 10, static_cast<mono_ms>(i));
  }
  CHECK(cache.size() == limits::follower_reads_max);
  CHECK_FALSE(ask(cache, 1, 10).empty());
  CHECK(ask(cache, 101, 110).empty());
}

TEST_CASE("followers that have caught up use no memory") {
  catch_up_cache cache;
  ask(cache, 1, 10, 100);
  read(cache, 10, 100);
  cache.drop_idle(1000);
  CHECK(cache.size() == 1);
  cache.drop_idle(100'000);
  CHECK(cache.size() == 0);
}

} // namespace catch_up_cache_test
