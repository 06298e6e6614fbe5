// Tests a member's list of unread mentions.
#include "model/limits/jobs.hpp"
#include "model/snowflake.hpp"
#include "storage/format/mention_position.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <random>

namespace apply_mentions_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id reader{"dan"};
/// More than a list of mentions holds.
const std::vector authors{user_id{"ann"}, user_id{"anna"}, user_id{"bob"},
                          user_id{"cat"}, user_id{"cy"},   user_id{"dale"}};
const conv_id group{"g:1"};

struct mentioned_member : test::machine_fixture {
  explicit mentioned_member(version_number version = newest_version)
    : machine_fixture(shard_of(group)) {
    cluster_version = version;
    auto members = authors;
    members.push_back(reader);
    run(
      create_conversation{group, conv_kind::group, authors[0], "", members, 7});
  }

  [[nodiscard]] message_id next_id() const {
    return snowflake::make(snowflake::epoch_ms + static_cast<unix_ms>(index),
                           node_id{1}, 0);
  }
  void mention(const user_id& from) {
    append_message message{group, from, std::to_string(index),
                           "{}",  {},   next_id()};
    if (is_for_all)
      message.mentions_all = mention_scope::everyone;
    else
      message.mentions = {reader};
    stored.push_back({from, test::position_in(run(message)).seq});
  }
  void remove(std::size_t at) {
    REQUIRE(
      run(delete_message{group, stored[at].from, stored[at].seq, next_id(), 1})
        .fresh);
    stored.erase(stored.begin() + static_cast<std::ptrdiff_t>(at));
  }
  void check_list() {
    author_list expected;
    for (const auto& one : stored)
      note_author(expected, one);
    REQUIRE(
      (is_for_all
         ? row<conversation_row>(keys.conversation(group))->mentioned_by
         : row<member_row>(keys.member(group, reader.value()))->mentioned_by)
      == expected);
  }

  /// Long runs of one author separate the mentions of the others.
  void mention_in_runs(std::size_t count) {
    while (stored.size() < count) {
      const auto& from = authors[random() % authors.size()];
      for (auto left = 1 + random() % 30; left > 0; --left)
        mention(from);
    }
  }
  void remove_down_to(std::size_t count) {
    while (stored.size() > count) {
      remove(random() % 2 == 0 ? stored.size() - 1 : random() % stored.size());
      check_list();
    }
  }
  [[nodiscard]] bool has_mention_rows() {
    return !view.keys_in(keys.mention(group), end_of(keys.mention(group)))
              .empty();
  }

  author_list stored;
  std::mt19937 random;
  bool is_for_all = false;
};

} // namespace

TEST_CASE_FIXTURE(mentioned_member,
                  "deleting a mention restores the one that it displaced") {
  run(start_directory{});
  mention_in_runs(300);
  remove_down_to(0);
  CHECK_FALSE(has_mention_rows());
}

TEST_CASE_FIXTURE(mentioned_member,
                  "deleting an @everyone restores the one that it displaced") {
  is_for_all = true;
  run(start_directory{});
  mention_in_runs(300);
  remove_down_to(0);
}

TEST_CASE("mentions of version 5 are restored before, during and after their "
          "indexing") {
  mentioned_member shard{version_1_2};
  const auto is_indexed = [&] {
    return shard.view.exists(shard.keys.directory(mention_series_mark));
  };
  shard.mention_in_runs(limits::job_step_entries + 400);
  shard.cluster_version = version_1_3;
  shard.remove_down_to(shard.stored.size() - 100);
  shard.run(start_directory{});
  shard.mention_in_runs(shard.stored.size() + 20);
  shard.remove_down_to(shard.stored.size() - 150);
  REQUIRE_FALSE(is_indexed());
  while (shard.run(advance_job{}).fresh) {
  }
  REQUIRE(is_indexed());
  shard.remove_down_to(0);
  CHECK_FALSE(shard.has_mention_rows());
}

} // namespace apply_mentions_test
