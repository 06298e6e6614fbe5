// Tests how several commands are batched into one Raft log entry.
#include "actors/replica/proposal_batch.hpp"

#include <doctest/doctest.h>

#include <variant>

namespace proposal_batch_test {

using namespace caucus;

namespace {

using batch = proposal_batch<int>;

shared_bytes mark(int seq) {
  return std::make_shared<const std::string>(encode_command(advance_mark{
    conv_id{"g:1"}, user_id{"ann"}, {}, message_seq(std::uint64_t(seq))}));
}

std::size_t commands_in(const shared_bytes& payload) {
  return decode_batch(*payload)->size();
}

std::vector<int> responses(batch& batch, log_index index) {
  std::vector<int> out;
  batch.applied(index, [&](int who, std::size_t) { out.push_back(who); });
  return out;
}

} // namespace

TEST_CASE("commands wait until the entry before them is applied, and then "
          "share one, in order") {
  batch b;
  b.add(mark(2), 2);
  REQUIRE(b.take(newest_version));
  b.submitted(log_index{1});
  for (int i = 3; i <= 12; ++i)
    b.add(mark(i), i);
  CHECK_FALSE(b.take(newest_version));
  CHECK(responses(b, log_index{1}) == std::vector{2});
  const auto payload = b.take(newest_version);
  REQUIRE(payload);
  const auto commands = decode_batch(**payload);
  REQUIRE(commands);
  REQUIRE(commands->size() == 10);
  for (std::size_t i = 0; i < 10; ++i)
    CHECK(get<advance_mark>(commands->at(i)).read == message_seq{i + 3});
}

TEST_CASE("a full entry is sent even if others are in flight") {
  batch b;
  std::uint64_t entries = 0;
  for (std::size_t i = 0; i < limits::batch_commands_max + 1; ++i) {
    b.add(mark(1), int(i));
    while (const auto payload = b.take(newest_version)) {
      b.submitted(log_index{++entries});
      if (entries == 2)
        CHECK(commands_in(*payload) == limits::batch_commands_max);
    }
  }
  CHECK(entries == 2);
}

TEST_CASE("an entry stays below the byte limit, but has at least one command") {
  const auto large
    = std::make_shared<const std::string>(encode_command(create_user{
      user_id{"ann"}, std::string(limits::batch_bytes_max, 'x'), "hash", 0}));
  batch b;
  b.add(large, 1);
  b.add(large, 2);
  CHECK(commands_in(*b.take(newest_version)) == 1);
  b.submitted(log_index{1});
  CHECK(commands_in(*b.take(newest_version)) == 1);
}

TEST_CASE("answers go to the proposers of their entry, in order") {
  batch b;
  b.add(mark(1), 1);
  REQUIRE(b.take(newest_version));
  b.submitted(log_index{4});
  CHECK(responses(b, log_index{3}).empty());
  CHECK(responses(b, log_index{4}) == std::vector{1});
  CHECK(responses(b, log_index{4}).empty());
  CHECK(b.size() == 0);
}

TEST_CASE("a batch is full until answers free some space") {
  batch b;
  std::uint64_t index = 0;
  std::size_t added = 0;
  while (!b.full()) {
    b.add(mark(1), int(added++));
    if (b.take(newest_version))
      b.submitted(log_index{++index});
  }
  CHECK(added == limits::shard_pending_max);
  CHECK(responses(b, log_index{1}).size() == 1);
  CHECK_FALSE(b.full());
}

TEST_CASE("uncommitted entries are limited even under load") {
  batch b;
  std::uint64_t index = 0;
  while (!b.full()) {
    b.add(mark(1), 0);
    if (b.take(newest_version))
      b.submitted(log_index{++index});
  }
  CHECK(index < limits::raft_uncommitted_max);
}

TEST_CASE("losing leadership fails every proposer once") {
  batch b;
  constexpr int sent = 1;
  std::vector<int> in_log;
  for (int i = 0; i < sent + 2; ++i) {
    b.add(mark(i), i);
    if (b.take(newest_version)) {
      b.submitted(log_index(std::uint64_t(i + 1)));
      in_log.push_back(i);
    }
  }
  REQUIRE(in_log.size() == sent);
  const auto left = b.abandon();
  CHECK(left.submitted == in_log);
  CHECK(left.waiting == std::vector{sent, sent + 1}); // never proposed
  CHECK(b.size() == 0);
  CHECK(responses(b, log_index{1}).empty());
}

TEST_CASE("a rejected entry fails only its own proposers") {
  batch b;
  b.add(mark(1), 1);
  REQUIRE(b.take(newest_version));
  CHECK(b.rejected() == std::vector{1});
  CHECK(b.size() == 0);
}

TEST_CASE("barriers share an entry with each other and with waiting commands") {
  batch b;
  b.add_barrier(1);
  b.add_barrier(2);
  CHECK(commands_in(*b.take(newest_version)) == 0);
  b.submitted(log_index{1});
  CHECK_FALSE(b.take(newest_version));
  // This read cannot share the read barrier in flight, which started earlier.
  b.add_barrier(3);
  b.add(mark(1), 4);
  CHECK(responses(b, log_index{1}) == std::vector{1, 2});
  CHECK(commands_in(*b.take(newest_version)) == 1);
  b.submitted(log_index{2});
  std::vector<std::pair<int, std::size_t>> positions;
  b.applied(log_index{2}, [&](int who, std::size_t position) {
    positions.emplace_back(who, position);
  });
  CHECK(positions
        == std::vector<std::pair<int, std::size_t>>{{4, 0},
                                                    {3, batch::no_command}});
  CHECK(b.size() == 0);
}

TEST_CASE(
  "barriers wait for space, are limited, and fail when leadership is lost") {
  batch b;
  std::uint64_t index = 0;
  for (int i = 0; !b.full(); ++i) {
    b.add_barrier(i);
    if (b.take(newest_version))
      b.submitted(log_index{++index});
  }
  CHECK(b.size() == limits::shard_pending_max);
  CHECK(index == 1);
  const auto left = b.abandon();
  CHECK(left.submitted.size() + left.waiting.size()
        == limits::shard_pending_max);
  b.add_barrier(1);
  REQUIRE(b.take(newest_version));
  CHECK(b.rejected() == std::vector{1});
  CHECK(b.size() == 0);
}

TEST_CASE("deferred commands wait, but delay nothing else") {
  batch b;
  b.release(); // does not affect later commands
  b.add_deferred(mark(1), 1);
  CHECK_FALSE(b.take(newest_version));
  SUBCASE("the deadline") {
    b.release();
  }
  SUBCASE("an urgent command") {
    b.add(mark(2), 2);
  }
  SUBCASE("a read barrier") {
    b.add_barrier(2);
  }
  SUBCASE("a full batch") {
    while (b.size() < limits::batch_commands_max)
      b.add_deferred(mark(2), 2);
  }
  REQUIRE(b.take(newest_version));
  b.submitted(log_index{1});
  b.add_deferred(mark(3), 3);
  CHECK(responses(b, log_index{1}).front() == 1);
  CHECK_FALSE(b.take(newest_version));
  CHECK(b.abandon().waiting == std::vector{3});
}

} // namespace proposal_batch_test
