// Tests the guards: our workarounds for bugs in the library C-Raft 0.22.1.
#include "cluster/raft/guards.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <map>

namespace guards_test {

using namespace caucus;
using namespace caucus::replication;

namespace {

/// An append_entries message with entries of these kinds after index 10.
message append(std::initializer_list<entry_kind> kinds) {
  message message;
  message.term = log_term{4};
  message.index = log_index{10};
  message.index_term = log_term{2};
  message.commit = log_index{12};
  auto index = message.index.value();
  for (auto kind : kinds)
    message.entries.push_back({log_index{++index}, log_term{3}, kind,
                               std::make_shared<const std::string>("x")});
  return message;
}

constexpr auto command = entry_kind::command;
constexpr auto change = entry_kind::change;

using member_list = std::vector<member>;

member voter(std::uint64_t id) {
  return {replica_id{id}, true};
}

member standby(std::uint64_t id) {
  return {replica_id{id}, false};
}

/// A Raft group that server 1 leads. Its membership configuration is at log
/// index 50, and the log ends at 200.
struct leading {
  member_list current;
  std::map<std::uint64_t, std::uint64_t> match{{1, 200}, {2, 200}, {3, 200}};

  bool may_become(const member_list& proposed) {
    change_context now;
    now.self = replica_id{1};
    now.current = &current;
    now.current_index = log_index{50};
    now.last = log_index{200};
    now.match = [this](replica_id id) { return log_index{match[id.value()]}; };
    return may_change(now, proposed);
  }
};

} // namespace

TEST_CASE("G1: every membership change starts a new message") {
  auto parts = split_at_changes(
    append({command, change, command, command, change, change}));
  REQUIRE(parts.size() == 4);
  auto next = log_index{11};
  for (const auto& part : parts) {
    CHECK(part.term == log_term{4});
    CHECK(part.commit == log_index{12});
    CHECK(part.index.value() + 1 == next.value());
    for (std::size_t i = 0; i < part.entries.size(); ++i) {
      CHECK(part.entries[i].index == next);
      CHECK((i == 0 || part.entries[i].kind != change));
      next = log_index{next.value() + 1};
    }
  }
  CHECK(next == log_index{17});
  CHECK(parts[0].index_term == log_term{2});
  CHECK(parts[1].index_term == log_term{3});
}

TEST_CASE("G1: messages without a change in the middle are not split") {
  CHECK(split_at_changes(append({})).size() == 1);
  CHECK(split_at_changes(append({command, command})).size() == 1);
  CHECK(split_at_changes(append({change, command})).size() == 1);
}

TEST_CASE("G2: the answer to a rejected pre-vote has the newer term") {
  message result;
  result.kind = replication::message_kind::vote_result;
  result.term = log_term{3};
  result.pre_vote = true;
  SUBCASE("rejected") {
    raise_rejected_pre_vote(result, log_term{8});
    CHECK(result.term == log_term{8});
    raise_rejected_pre_vote(result, log_term{5});
    CHECK(result.term == log_term{8});
  }
  SUBCASE("granted") {
    result.granted = true;
    raise_rejected_pre_vote(result, log_term{8});
    CHECK(result.term == log_term{3});
  }
  SUBCASE("a real vote") {
    result.pre_vote = false;
    raise_rejected_pre_vote(result, log_term{8});
    CHECK(result.term == log_term{3});
  }
}

TEST_CASE("G3: entries at or below our snapshot are skipped") {
  auto message = append({command, command, command});
  SUBCASE("some entries are above") {
    trim_below_snapshot(message, log_index{12}, log_term{3});
    CHECK(message.index == log_index{12});
    CHECK(message.index_term == log_term{3});
    REQUIRE(message.entries.size() == 1);
    CHECK(message.entries[0].index == log_index{13});
  }
  SUBCASE("no entry is above") {
    trim_below_snapshot(message, log_index{20}, log_term{4});
    CHECK(message.index == log_index{20});
    CHECK(message.entries.empty());
  }
  SUBCASE(
    "the message starts at or above the snapshot, or there is no snapshot") {
    for (std::uint64_t snapshot : {0, 5, 10}) {
      trim_below_snapshot(message, log_index{snapshot}, log_term{1});
      CHECK(message.index == log_index{10});
      CHECK(message.index_term == log_term{2});
      CHECK(message.entries.size() == 3);
    }
  }
}

TEST_CASE(
  "G4: a late rejection becomes a success if the follower has the entry now") {
  message result;
  result.kind = replication::message_kind::append_result;
  result.index = log_index{4};
  result.rejected = log_index{7};
  SUBCASE("at or below what the follower has") {
    correct_stale_rejection(result, log_index{7});
    CHECK(result.rejected == log_index{0});
    CHECK(result.index == log_index{7});
  }
  SUBCASE("above it") {
    correct_stale_rejection(result, log_index{6});
    CHECK(result.rejected == log_index{7});
    CHECK(result.index == log_index{4});
  }
  SUBCASE("a success stays as it is") {
    result.rejected = log_index{};
    correct_stale_rejection(result, log_index{7});
    CHECK(result.index == log_index{4});
  }
}

TEST_CASE("G5: members change one at a time and start as standbys") {
  leading it{{voter(1), voter(2)}};
  CHECK(it.may_become({voter(1), voter(2), standby(3)}));
  CHECK_FALSE(it.may_become({voter(1), voter(2), voter(3)}));
  CHECK_FALSE(it.may_become({voter(1), voter(2), standby(3), standby(4)}));
  CHECK_FALSE(it.may_become({voter(1), voter(2)}));
  CHECK_FALSE(it.may_become({voter(1), standby(2), standby(3)}));
}

TEST_CASE("G5: a standby is promoted when it has nearly all entries") {
  leading it{{voter(1), voter(2), standby(3)}};
  member_list promoted{voter(1), voter(2), voter(3)};
  CHECK(it.may_become(promoted));
  it.match[3] = 200 - limits::raft_promotion_lag_max;
  CHECK(it.may_become(promoted));
  it.match[3] -= 1;
  CHECK_FALSE(it.may_become(promoted));
}

TEST_CASE("G5: a majority of the new voters must have the previous change") {
  leading it{{voter(1), voter(2), voter(3)}};
  it.match[2] = 49;
  CHECK_FALSE(it.may_become({voter(1), voter(2)}));
  CHECK(it.may_become({voter(1), voter(2), voter(3), standby(4)}));
  CHECK(it.may_become({voter(1), voter(3)})); // a dead voter can be removed
  CHECK(it.may_become({voter(1), standby(2), voter(3)}));
}

TEST_CASE("G5: a leader cannot remove its own vote") {
  leading it{{voter(1), voter(2)}};
  CHECK_FALSE(it.may_become({voter(2)}));
  CHECK_FALSE(it.may_become({standby(1), voter(2)}));
  CHECK(it.may_become({voter(1)}));
}

TEST_CASE(
  "G5: a standby's engine sees itself as a voter, and the others unchanged") {
  auto bytes = encode_configuration({voter(1), standby(2), standby(3)});
  auto seen = decode_configuration(with_vote_of(replica_id{2}, bytes));
  REQUIRE(seen.has_value());
  CHECK((*seen)[1].voter);
  CHECK_FALSE((*seen)[2].voter);
  CHECK(with_vote_of(replica_id{1}, bytes) == bytes);
  CHECK(with_vote_of(replica_id{9}, bytes) == bytes);
}

TEST_CASE("G13: a demoted member gets its demotion only after the commit") {
  const configuration_history::item newest{
    log_index{50}, "", {voter(1), voter(2), standby(3)}};
  auto last = [&newest](std::uint64_t to, std::uint64_t commit) {
    return last_to_send(replica_id{to}, newest, log_index{commit},
                        log_index{60})
      .value();
  };
  CHECK(last(2, 49) == 60);
  CHECK(last(3, 49) == 49); // demoted and new members are treated alike
  CHECK(last(3, 50) == 60);
  CHECK(last_to_send(replica_id{3}, newest, log_index{49}, log_index{40})
        == log_index{40});
}

TEST_CASE("G14: messages of an older leader are rejected with the newer term") {
  message offer;
  offer.kind = replication::message_kind::install_snapshot;
  offer.term = log_term{4};
  offer.index = log_index{70};
  CHECK(of_older_term(offer, log_term{5}));
  CHECK_FALSE(of_older_term(offer, log_term{4}));
  auto response = rejection_of(offer, log_term{5}, log_index{12});
  CHECK(response.kind == replication::message_kind::append_result);
  CHECK(response.term == log_term{5});
  CHECK(response.index == log_index{12});
  CHECK(response.rejected == log_index{70});
  auto entries = append({command});
  entries.index = log_index{};
  CHECK(of_older_term(entries, log_term{5}));
  CHECK(rejection_of(entries, log_term{5}, log_index{12}).rejected
        == log_index{1});
  offer.kind = replication::message_kind::vote_result;
  CHECK_FALSE(of_older_term(offer, log_term{5}));
}

} // namespace guards_test
