// Tests round-robin scheduling: of Redis queries by user, and of password
// hashing by IP address.
#include "apps/caucus-redis/password_workers.hpp"
#include "apps/caucus-redis/query_queue.hpp"

#include <doctest/doctest.h>

#include <latch>

namespace caucus::redis::round_robin_test {

using namespace std::chrono_literals;

namespace {

struct fixture {
  query_queue queue{100};
  std::vector<errc> responses;

  void push(const char* user, std::size_t count = 1, query asked = {}) {
    asked.user = user_id{user};
    for (std::size_t i = 0; i < count; ++i) {
      asked.words = {user + std::to_string(i)};
      queue.push({asked, [this](const response& got) {
                    responses.push_back(got.error);
                  }});
    }
  }

  /// Runs one batch. Returns the names of its queries.
  std::string run(query_queue::time now = 1s, const response& got = {}) {
    std::string names;
    for (const auto& job : queue.take_batch(now)) {
      names += job.asked.words[0] + ' ';
      queue.finish(job, got, now);
    }
    return names;
  }
};

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "a user with many queries delays others by one query") {
  push("eve", 256);
  push("ann", 2);
  CHECK(run() == "eve0 ann0 eve1 ann1 ");
  CHECK(run() == "eve2 eve3 eve4 eve5 ");
}

TEST_CASE_FIXTURE(fixture,
                  "a user is charged for the rows and bytes of a query") {
  response got;
  SUBCASE("rows") {
    got.rows = 300 * limits::redis_rows_per_unit;
  }
  SUBCASE("bytes") {
    got.items.push_back({std::string(300 * limits::redis_bytes_per_unit, 'x')});
  }
  push("eve");
  run(1s, got);
  push("eve", 1, {.words = {}, .may_reject = true});
  push("ann", 1, {.words = {}, .may_reject = true});
  CHECK(run() == "ann0 ");
  CHECK(responses.at(1) == errc::rate_limited);
  push("eve"); // for example, the query that records Eve's disconnect
  CHECK(run() == "eve0 ");
  push("eve", 1, {.words = {}, .may_reject = true});
  CHECK(run(3s) == "eve0 ");
}

TEST_CASE_FIXTURE(fixture, "a user's queries that wait are limited") {
  push("eve", limits::redis_user_queries_max + 1,
       {.words = {}, .may_reject = true});
  push("ann", 1, {.words = {}, .may_reject = true});
  CHECK(responses == std::vector{errc::too_many_in_flight});
}

TEST_CASE_FIXTURE(fixture, "a page is not read for a client that has left") {
  const auto client = cancel_token::of_client();
  push("eve", 3, {.words = {}, .client = client});
  client.leave();
  CHECK(run().empty());
  CHECK(responses.size() == 3);
}

TEST_CASE("password checks are round-robin by IP address, and abandoned ones "
          "are skipped") {
  std::string hashed;
  std::latch started{1}, queued{1}, ended{6};
  password_workers workers{1};
  workers.push({}, [&](bool) {
    started.count_down();
    queued.wait();
  });
  started.wait();
  const auto push
    = [&](net::address_key prefix, char name, cancel_token client = {}) {
        workers.push({prefix << 16, client}, [&, name](bool has_turn) {
          hashed += has_turn ? name : '-';
          ended.count_down();
        });
      };
  const auto gone = cancel_token::of_client();
  gone.leave();
  for (int i = 0; i < 3; ++i)
    push(1, 'e');
  push(2, 'a');
  push(3, 'x', gone);
  push(3, 'b');
  queued.count_down();
  ended.wait();
  CHECK(hashed == "ea-ebe");
}

} // namespace caucus::redis::round_robin_test
