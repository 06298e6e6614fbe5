// Applies Raft log entries on several threads. This file is among the actor
// tests because `./dev check tsan` runs those.
#include "model/snowflake.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>

#include <map>
#include <thread>

namespace parallel_apply_test {

using namespace caucus;
using namespace caucus::storage;

constexpr std::size_t thread_count = 4;

/// Creates, fills and partly deletes the groups in one applier's shards.
void apply_groups(database& db, std::size_t applier) {
  const user_id ann{"ann"};
  const auto id = snowflake::make(snowflake::epoch_ms + 5000, node_id{1}, 0);
  test::applier run{db};
  for (int i = 0; i < 300; ++i) {
    const conv_id group{"g:" + std::to_string(i)};
    if (worker_of(shard_of(group), thread_count) != applier)
      continue;
    run(group, create_conversation{group, conv_kind::group, ann, "", {ann}, 1});
    CHECK(run(group, append_message{group, ann, "1", "text", {}, id}).error
          == errc::none);
    if (i % 10 == 0)
      run(group, delete_conversation{group, ann, true});
  }
}

std::map<std::string, std::string> read_all_rows(database& db) {
  std::map<std::string, std::string> rows;
  scan_rows(
    db.handles(), "", shard_begin(control_shard),
    [&rows](auto key, auto value) { return rows.emplace(key, value).second; });
  return rows;
}

TEST_CASE("parallel appliers write the same rows as a single applier") {
  const auto serial = test::open_in_memory();
  for (std::size_t i = 0; i < thread_count; ++i)
    apply_groups(*serial, i);
  const auto parallel
    = database::open(
        {.dir = "/caucus", .in_memory = true, .appliers = thread_count})
        .value();
  {
    std::vector<std::jthread> threads;
    for (std::size_t i = 0; i < thread_count; ++i)
      threads.emplace_back([&, i] { apply_groups(*parallel, i); });
    // Dropping a replica locks out all appliers, and clears their caches.
    for (int i = 0; i < 20; ++i)
      CHECK(parallel->log().drop(control_shard));
  }
  CHECK(read_all_rows(*parallel) == read_all_rows(*serial));
  const std::vector<apply_request> mixed{{shard_id{0}}, {shard_id{1}}};
  std::vector<std::vector<applied_entry>> out;
  CHECK_FALSE(parallel->writer().apply(mixed, out));
}

TEST_CASE("shards are divided evenly between appliers") {
  for (std::size_t count = 1; count <= limits::appliers_max; ++count) {
    std::vector<std::size_t> shards(count);
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      ++shards.at(worker_of(shard_id{i}, count));
    CHECK(std::ranges::max(shards) <= limits::shard_count / count + 2);
  }
}

} // namespace parallel_apply_test
