// Tests from which replica a Raft group is recovered after losing its quorum.
#include "cluster/newest_log.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

namespace newest_log_test {

using namespace caucus;

namespace {

/// `terms` has the term of every Raft log entry, starting at index 1.
cluster::log_tail make_log(const std::vector<std::uint64_t>& terms,
                           std::size_t applied) {
  cluster::log_tail tail{log_index{applied},
                         log_term{applied == 0 ? 0 : terms[applied - 1]}};
  for (auto i = applied; i < terms.size(); ++i)
    tail.unapplied.emplace_back(terms[i]);
  return tail;
}

std::size_t choose(const std::vector<cluster::log_tail>& logs) {
  return cluster::find_newest_log(logs).value();
}

} // namespace

TEST_CASE("the newest term wins, then the longest log, then the first") {
  CHECK(choose({make_log({1, 1, 1}, 1), make_log({1, 2}, 1)}) == 1);
  CHECK(choose({make_log({1, 1}, 2), make_log({1, 1, 1}, 0)}) == 1);
  CHECK(choose({make_log({1, 1}, 1), make_log({1, 1}, 2)}) == 0);
}

TEST_CASE("a damaged replica wins only if its log is newer") {
  auto damaged = make_log({1, 1}, 2);
  damaged.is_damaged = true;
  CHECK(choose({damaged, make_log({1, 1}, 1)}) == 1);
  CHECK(choose({damaged, make_log({1}, 1)}) == 0);
}

TEST_CASE("a log that lacks an applied entry never wins") {
  CHECK(choose({make_log({1, 3, 3}, 1), make_log({1, 2}, 2)}) == 1);
  CHECK(choose({make_log({1, 3}, 1), make_log({1, 2, 2}, 3)}) == 1);
}

TEST_CASE("an empty replica is never chosen as the newest log") {
  CHECK_FALSE(cluster::find_newest_log(std::vector<cluster::log_tail>(2)));
  CHECK_FALSE(cluster::find_newest_log({}));
}

} // namespace newest_log_test
