#include "actors/services/read_floor.hpp"

#include <doctest/doctest.h>

#include <utility>

namespace read_floor_test {

using namespace caucus;

namespace {

constexpr shard_id five{5};
constexpr shard_id six{6};

using rows = std::vector<std::pair<shard_id, log_index>>;

rows rows_of(const std::vector<log_position>& positions) {
  rows out;
  for (const auto& one : positions)
    out.emplace_back(one.shard, one.index);
  return out;
}

} // namespace

TEST_CASE("nothing is read from a node without a replica") {
  read_floor floor;
  CHECK_FALSE(floor.admit(five));
  floor.showing(five, log_index{3}); // a replica that never had a leader
  CHECK_FALSE(floor.admit(five));
}

TEST_CASE(
  "tables can be read once they have everything that local clients have seen") {
  read_floor floor;
  floor.applied(five, log_index{3});
  CHECK(floor.admit(five));
  floor.heard({five, log_index{4}});
  CHECK_FALSE(floor.admit(five));
  floor.heard({five, log_index{2}}); // a late report changes nothing
  CHECK_FALSE(floor.admit(five));
  floor.applied(five, log_index{4});
  CHECK(floor.admit(five));
  CHECK_FALSE(floor.admit(six));
}

TEST_CASE("rows from the local tables raise the floor, and a new replica must "
          "reach it") {
  read_floor floor;
  floor.showing(five, log_index{7});
  floor.applied(five, log_index{6}); // entry 7 is still being applied
  CHECK(floor.known(five) == log_index{7});
  const auto life = floor.admit(five);
  REQUIRE(life);
  CHECK(floor.intact(five, *life));
  floor.gone(five);
  CHECK_FALSE(floor.intact(five, *life));
  CHECK_FALSE(floor.admit(five));
  CHECK(floor.known(five) == log_index{7});
  floor.applied(five, log_index{6});
  CHECK_FALSE(floor.admit(five));
  floor.applied(five, log_index{7});
  CHECK(floor.admit(five));
  // The tables were replaced during the read.
  CHECK_FALSE(floor.intact(five, *life));
}

TEST_CASE("only a replica that missed a commit lacks entries") {
  read_floor floor;
  CHECK_FALSE(floor.lacks(five));
  floor.committed(five, log_index{3});
  // Another node reports a Raft log index that this replica already has.
  floor.heard({five, log_index{3}});
  CHECK_FALSE(floor.lacks(five));
  floor.heard({five, log_index{4}}); // committed by another leader
  CHECK(floor.lacks(five));
  floor.committed(five, log_index{4});
  CHECK_FALSE(floor.lacks(five));
  floor.gone(five);
  CHECK(floor.lacks(five));
}

TEST_CASE("the control group and invalid shards have no floor") {
  read_floor floor;
  for (const auto id : {control_shard, shard_id{60'000}}) {
    floor.heard({id, log_index{4}});
    floor.showing(id, log_index{4});
    floor.applied(id, log_index{4});
    floor.gone(id);
    CHECK(floor.known(id) == log_index{});
    CHECK_FALSE(floor.admit(id));
    CHECK_FALSE(floor.intact(id, 0));
  }
}

TEST_CASE(
  "a link sends the floors that have risen, and all of them to a new peer") {
  read_floor floor;
  sent_positions told;
  CHECK(told.take(floor).empty());
  floor.heard({five, log_index{4}});
  floor.showing(six, log_index{9});
  CHECK(rows_of(told.take(floor))
        == rows{{five, log_index{4}}, {six, log_index{9}}});
  CHECK(told.take(floor).empty());
  floor.showing(five, log_index{5});
  CHECK(rows_of(told.take(floor)) == rows{{five, log_index{5}}});
  told.clear();
  CHECK(told.take(floor).size() == 2);
}

} // namespace read_floor_test
