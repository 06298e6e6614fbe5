// Tests that the row cache saves reads, and never returns an outdated row.
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/row_cache.hpp"
#include "tests/storage/store_fixture.hpp"

namespace row_cache_test {

using namespace caucus;
using storage::row_cache;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const user_id cat{"cat"};

struct with_user {
  with_user() { rename("Ann"); }

  void rename(const std::string& name) {
    put_user change{};
    change.user = ann;
    change.name = name;
    REQUIRE(apply(ann, change).error == errc::none);
  }

  std::unique_ptr<storage::database> db = test::open_in_memory();
  test::applier apply{*db};
  storage::state_store& store = db->state();
};

struct with_cache {
  with_cache() { cache.set_capacity(limits::raft_group_count * 3000); }

  void fill(const std::string& row) {
    cache.store(row, std::string(1000, 'x'), cache.find(row).version);
  }
  bool has(const std::string& row) { return cache.find(row).value != nullptr; }

  row_cache cache;
  const storage::data_keys keys{shard_id{3}};
  const std::string key = keys.user(ann);
};

} // namespace

TEST_CASE_FIXTURE(with_user, "hot rows and their absence are read only once") {
  const auto& counts = db->handles().counts;
  const auto before = counts.rows_read.load();
  for (int i = 0; i < 10; ++i) {
    CHECK(store.user(ann)->name == "Ann");
    CHECK(!store.user(bob));
    CHECK(store.blocks_of(ann, {}, 10).empty());
  }
  CHECK(counts.rows_read - before == 3);
  CHECK(counts.cache_hits == 27);
}

TEST_CASE_FIXTURE(with_user,
                  "a cached row follows commands and replica drops") {
  CHECK(store.user(ann)->name == "Ann");
  rename("Anna");
  CHECK(store.user(ann)->name == "Anna");
  const log_write drop{.shard = shard_of(ann), .drop = true};
  REQUIRE(db->log().write({&drop, 1}));
  CHECK(!store.user(ann));
}

TEST_CASE_FIXTURE(with_user, "a cached list follows changes, and has pages") {
  CHECK(store.blocks_of(ann, {}, 10).empty());
  apply(ann, set_block{ann, bob, true});
  apply(ann, set_block{ann, cat, true});
  for (int i = 0; i < 2; ++i) {
    CHECK(store.blocks_of(ann, {}, 1) == std::vector{bob});
    CHECK(store.blocks_of(ann, "bob", 10) == std::vector{cat});
    CHECK(store.blocks_of(ann, {}, 10) == std::vector{bob, cat});
  }
  apply(ann, set_block{ann, bob, false});
  CHECK(store.blocks_of(ann, {}, 10) == std::vector{cat});
}

TEST_CASE_FIXTURE(with_cache, "a read that overlaps a write is not cached") {
  const auto miss = cache.find(key);
  {
    row_cache::write_guard guard{cache};
    guard.evict_row(key);
    fill(key);
    CHECK(!has(key));
  }
  cache.store(key, "old", miss.version);
  CHECK(!has(key));
  fill(key);
  CHECK(has(key));
}

TEST_CASE_FIXTURE(with_cache, "only ranges with cached tables evict rows") {
  fill(key);
  row_cache::write_guard guard{cache};
  const auto messages = keys.message(conv_id{"g:1"});
  guard.evict_range(messages, storage::end_of(messages));
  CHECK(has(key));
  guard.evict_range(messages, keys.end());
  CHECK(!has(key));
}

TEST_CASE_FIXTURE(with_cache, "the least recently used row is evicted") {
  for (const auto& user : {ann, bob, ann, cat})
    fill(keys.user(user));
  CHECK(has(keys.user(ann)));
  CHECK(!has(keys.user(bob)));
  CHECK(has(keys.user(cat)));
}

} // namespace row_cache_test
