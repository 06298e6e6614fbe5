// Tests which replica of each shard a backup uses.
#include "cluster/backup_replicas.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace backup_replicas_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

raft_group_copy of(std::uint16_t shard, std::uint64_t applied,
                   std::uint64_t term = 0, bool leads = false) {
  return {shard_id{shard}, log_index{applied}, log_term{term}, leads};
}

} // namespace

TEST_CASE("each shard comes from the copy that has applied the most entries") {
  const auto best
    = best_copies({{of(0, 5), of(1, 9)}, {of(0, 7), of(1, 9)}, {of(2, 1)}});
  REQUIRE(best.size() == limits::raft_group_count);
  CHECK(best[0].from == 1);
  CHECK(best[0].applied == log_index{7});
  CHECK(best[1].from == 0); // on a tie, the first replica wins
  CHECK(best[2].from == 2);
}

TEST_CASE(
  "a shard without a copy is missing, even if an empty replica exists") {
  const auto best = best_copies({{of(0, 5), of(1, 0)}, {}});
  CHECK(best[0].from);
  CHECK(std::count_if(best.begin(), best.end(),
                      [](const auto& one) { return one.from.has_value(); })
        == 1);
  CHECK_FALSE(best_copies({})[63].from);
}

TEST_CASE("with the leader's copy, no acknowledged command is missing") {
  // A follower that was copied later may have applied more entries than the
  // leader.
  const auto best = best_copies({{of(0, 5, 3, true)}, {of(0, 6, 3)}});
  CHECK(best[0].from == 1);
  CHECK(best[0].current);
  CHECK_FALSE(best_copies({{of(0, 5, 3)}, {of(0, 6, 3)}})[0].current);
}

TEST_CASE("a leader of an older term does not count as the leader") {
  CHECK_FALSE(best_copies({{of(0, 9, 3, true)}, {of(0, 6, 4)}})[0].current);
  CHECK(best_copies({{of(0, 9, 3, true)}, {of(0, 6, 4, true)}})[0].current);
}

TEST_CASE("a damaged replica is read only if there is no other") {
  auto damaged = of(0, 9, 3, true);
  damaged.is_damaged = true;
  CHECK(best_copies({{damaged}, {of(0, 0)}})[0].from == 0);
  CHECK(best_copies({{damaged}, {of(0, 9, 3)}})[0].current);
  const auto best = best_copies({{damaged}, {of(0, 8, 3)}})[0];
  CHECK(best.from == 1);
  CHECK_FALSE(best.current);
}

TEST_CASE("unknown groups are ignored") {
  const auto best
    = best_copies({{of(limits::raft_group_count, 9), of(9999, 9), of(63, 1)}});
  CHECK(best.size() == limits::raft_group_count);
  CHECK(best[63].from == 0);
}

} // namespace backup_replicas_test
