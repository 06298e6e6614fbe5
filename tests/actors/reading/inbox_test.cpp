// Tests `inbox` against a model, with requests that overlap in random ways.
#include "actors/reading/inbox.hpp"
#include "actors/services/inbox_cache.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <map>
#include <random>

namespace inbox_test {

using namespace caucus;

constexpr auto order = inbox_order::recent;
using key_map = std::map<conv_id, std::int64_t>;

/// All shards share one log. A response is read at once, but arrives later.
struct model {
  explicit model(unsigned seed) : random(seed) {}

  log_index advance() { return applied = log_index{applied.value() + 1}; }

  void change() {
    const conv_id conv{"g:" + std::to_string(random() % 12)};
    if (random() % 3 == 0) {
      rows[conv] = {.conv = conv,
                    .since_ms = static_cast<unix_ms>(random() % 100),
                    .gone = random() % 3 == 0,
                    .changed_at = advance()};
    } else {
      filters[shard_of(conv)].note_change(conv.value(), advance());
      times[conv] = static_cast<unix_ms>(random() % 100);
    }
  }

  std::function<void()> read_list() {
    memberships changed;
    for (const auto& [conv, row] : rows)
      if (row.changed_at > list.list_position())
        changed.push_back(row);
    return [this, changed, at = applied] { list.update_list(changed, at); };
  }

  std::function<void()> read_changes() {
    change_summaries changes;
    for (const auto& [shard, index] : list.positions())
      changes.push_back(filters[shard].summarize(shard, index, applied));
    return [this, changes] { list.invalidate(changes); };
  }

  std::function<void()> read_keys() {
    const auto asked = list.find_stale(order, {}, {}, 100);
    keys_read += asked.size();
    sync_rows response;
    for (const auto& row : asked) {
      response.applied.emplace_back(shard_of(row.conv), applied);
      if (const auto key = key_of(row); key % 4 != 0)
        response.times.emplace_back(key, row.conv);
    }
    return [this, asked, response] { list.store_keys(order, asked, response); };
  }

  std::int64_t key_of(const membership_row& row) {
    return times[row.conv] + row.since_ms;
  }

  key_map request() {
    read_list()();
    read_changes()();
    read_keys()();
    key_map found;
    for (const auto& [key, row] : list.keys(order, {}))
      found[row->conv] = key;
    return found;
  }

  key_map expected() {
    key_map keys;
    for (const auto& [conv, row] : rows)
      if (!row.gone && key_of(row) % 4 != 0)
        keys[conv] = key_of(row);
    return keys;
  }

  std::minstd_rand random;
  log_index applied{1};
  std::map<conv_id, membership_row> rows;
  key_map times;
  std::map<shard_id, storage::change_filter> filters;
  inbox list{{}};
  std::size_t keys_read = 0;
};

TEST_CASE("an inbox is current after a request, however late others end") {
  for (unsigned seed = 1; seed <= 500; ++seed) {
    CAPTURE(seed);
    model world{seed};
    std::multimap<std::size_t, std::function<void()>> responses; // by arrival
    for (std::size_t now = 0; now < 400; ++now) {
      const auto arrival = now + (world.random() % 20);
      switch (world.random() % 8) {
        case 0: responses.emplace(arrival, world.read_list()); break;
        case 1: responses.emplace(arrival, world.read_changes()); break;
        case 2: responses.emplace(arrival, world.read_keys()); break;
        case 3: REQUIRE(world.request() == world.expected()); break;
        default: world.change();
      }
      while (!responses.empty() && responses.begin()->first <= now)
        responses.extract(responses.begin()).mapped()();
    }
    (void)world.request();
    world.keys_read = 0;
    CHECK(world.request() == world.expected());
    CHECK(world.keys_read == 0);
  }
}

TEST_CASE("the cache evicts the least recently used inboxes") {
  inbox_cache cache;
  const auto store = [&](const char* user, std::size_t rows) {
    cache.store(
      {user_id{user}, 1, std::make_shared<inbox>(memberships{}), rows}, 10);
  };
  store("ann", 4);
  store("bob", 4);
  store("ann", 5);
  store("cat", 5);
  CHECK(cache.find(user_id{"ann"}, 1).value);
  CHECK_FALSE(cache.find(user_id{"ann"}, 2).value);
  CHECK_FALSE(cache.find(user_id{"bob"}, 1).value);
  CHECK(cache.find(user_id{"cat"}, 1).value);
}

} // namespace inbox_test
