#include "actors/messages/interfaces/outbox.hpp"
#include "actors/sequencer/sequencer.hpp"
#include "model/limits.hpp"
#include "tests/fixtures/actors/deterministic.hpp"
#include "tests/fixtures/actors/shard_disk.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <map>
#include <vector>

namespace sequencer_test {

using namespace caucus;
using caucus::test::fatal_recorder;

namespace {

/// An in-memory store for a node's own metadata. The test can make it fail.
class small_store : public storage::node_store {
public:
  std::optional<std::string> get(std::string_view key) override {
    const auto it = rows.find(std::string{key});
    return it == rows.end() ? std::nullopt : std::optional{it->second};
  }
  storage::io_status put(std::string_view key,
                         std::string_view value) override {
    if (fail)
      return unexpected{storage::io_error{"no space"}};
    ++puts;
    on_put();
    rows[std::string{key}] = std::string{value};
    return {};
  }
  std::map<std::string, std::string> rows;
  bool fail = false;
  int puts = 0;
  std::function<void()> on_put = [] {};
};

/// An actor that requests an id from the sequencer for each tick message.
struct lessee_state {
  static inline const char* name = "lessee";
  lessee_state(outbox_worker_actor::pointer self, sequencer_actor from,
               std::vector<id_lease>* got)
    : self_(self), from_(std::move(from)), got_(got) {}
  outbox_worker_actor::behavior_type make_behavior() {
    return {[](const outbox_ready&) {}, [](const leadership&) {},
            [this](caf::tick_atom) {
              self_->request(from_, caf::infinite, lease_ids{1, {}})
                .then([this](const id_lease& x) { got_->push_back(x); });
            }};
  }

private:
  outbox_worker_actor::pointer self_;
  sequencer_actor from_;
  std::vector<id_lease>* got_;
};
using lessee = outbox_worker_actor::stateful_impl<lessee_state>;

struct fixture : caucus::test::deterministic {
  sequencer_actor start() {
    auto mark_writer
      = keep(spawn_high_water_mark_writer(system(), &store, fatal.handler()));
    return keep(spawn_sequencer(system(), {node_id{3}, [this] { return now; },
                                           load_high_water_mark(store).value(),
                                           mark_writer, &events}));
  }

  small_store store;
  fatal_recorder fatal;
  event_log events;
  unix_ms now = snowflake::epoch_ms + 5'000;
};

} // namespace

TEST_CASE_FIXTURE(fixture, "a sequencer leases ids with the clock's time") {
  auto sequencer = start();
  const auto lease = ask<id_lease>(sequencer, lease_ids{16, {}});
  REQUIRE(lease);
  CHECK(lease->count == 16);
  CHECK(snowflake::time_of(lease->first) == now);
  CHECK(store.puts == 1);
}

TEST_CASE_FIXTURE(fixture, "only a node with peers syncs its high-water mark") {
  struct : small_store {
    storage::io_status put_unsynced(std::string_view,
                                    std::string_view) override {
      ++unsynced;
      return {};
    }
    int unsynced = 0;
  } disk;
  bool is_alone = true;
  auto writer = keep(spawn_high_water_mark_writer(
    system(), &disk, fatal.handler(), std::make_shared<disk_stats>(),
    [&is_alone] { return is_alone; }));
  CHECK(ask<std::int64_t>(writer, std::int64_t{1}));
  CHECK(disk.unsynced == 1);
  CHECK(disk.puts == 0);
  is_alone = false;
  CHECK(ask<std::int64_t>(writer, std::int64_t{2}));
  CHECK(disk.unsynced == 1);
  CHECK(disk.puts == 1);
  kill(writer);
}

TEST_CASE_FIXTURE(fixture, "many leases need few syncs") {
  auto sequencer = start();
  for (int i = 0; i < 200; ++i) {
    now += 100;
    CHECK(ask<id_lease>(sequencer, lease_ids{64, {}}));
  }
  CHECK(store.puts <= 41); // two per second
}

TEST_CASE_FIXTURE(
  fixture,
  "a lease is granted although syncs take longer than the reserved range") {
  auto sequencer = start();
  run();
  now += 10'000;
  store.puts = 0;
  store.on_put = [this] { now += store.puts < 10 ? 2'000 : 0; };
  const auto asked_at = now;
  const auto lease = ask<id_lease>(sequencer, lease_ids{1, {}});
  REQUIRE(lease);
  CHECK(snowflake::time_of(lease->first) >= asked_at);
  CHECK(store.puts == 1);
}

TEST_CASE_FIXTURE(fixture, "ids after a restart are above earlier ones") {
  auto first = start();
  now += 3'000;
  const auto before = ask<id_lease>(first, lease_ids{64, {}});
  kill(first);
  now -= 60'000; // the clock is also set back
  auto second = start();
  const auto after = ask<id_lease>(second, lease_ids{64, {}});
  REQUIRE(before);
  REQUIRE(after);
  CHECK(after->first.value() >= before->first.value() + 64);
}

TEST_CASE_FIXTURE(
  fixture,
  "after a restart, leases wait for the clock and have the correct time") {
  auto first = start();
  const auto before = ask<id_lease>(first, lease_ids{64, {}});
  REQUIRE(before);
  kill(first);
  now += 300;
  auto second = start();
  std::vector<id_lease> got;
  auto client = spawn<lessee>(second, &got);
  tell(client, caf::tick_atom_v);
  tell(client, caf::tick_atom_v);
  run();
  CHECK(got.empty());
  now += 699;
  advance(std::chrono::milliseconds{699});
  CHECK(got.empty());
  now += 1;
  advance(std::chrono::milliseconds{1});
  REQUIRE(got.size() == 2);
  CHECK(got[0].first > before->first);
  CHECK(snowflake::time_of(got[0].first) == now);
  CHECK(got[1].first > got[0].first);
}

TEST_CASE_FIXTURE(fixture,
                  "a slow clock delays waiting leases, and nothing else") {
  CHECK(ask<id_lease>(start(), lease_ids{1, {}}));
  auto second = start();
  std::vector<id_lease> got;
  auto client = spawn<lessee>(second, &got);
  tell(client, caf::tick_atom_v);
  run();
  now += 400; // the wall clock was set back in the meantime
  advance(std::chrono::milliseconds{1000});
  CHECK(got.empty());
  now += 600;
  advance(std::chrono::milliseconds{600});
  CHECK(got.size() == 1);
}

TEST_CASE_FIXTURE(fixture, "an idle sequencer causes no syncs") {
  auto sequencer = start();
  CHECK(ask<id_lease>(sequencer, lease_ids{1, {}}));
  const auto puts = store.puts;
  now += 60'000;
  advance(std::chrono::seconds{60});
  CHECK(store.puts == puts);
}

TEST_CASE_FIXTURE(
  fixture,
  "a floor above the high-water mark waits until the next mark is stored") {
  auto sequencer = start();
  const auto floor = snowflake::make(now + 100'000, node_id{9}, 4);
  const auto lease = ask<id_lease>(sequencer, lease_ids{1, floor});
  REQUIRE(lease);
  CHECK(lease->first > floor);
  CHECK(load_high_water_mark(store).value() > snowflake::time_of(lease->first));
}

TEST_CASE_FIXTURE(fixture,
                  "the node stops if the high-water mark cannot be written") {
  store.fail = true;
  auto sequencer = start();
  CHECK(fatal.lines->size() == 1);
  const auto lease = ask<id_lease>(sequencer, lease_ids{1, {}});
  CHECK(lease.error() == errc::unavailable);
}

TEST_CASE_FIXTURE(
  fixture,
  "a corrupt high-water mark is an error, and is not treated as missing") {
  CHECK(load_high_water_mark(store) == unix_ms{0});
  store.rows["sequencer_horizon_ms"] = "12x";
  CHECK_FALSE(load_high_water_mark(store));
}

TEST_CASE_FIXTURE(fixture,
                  "a clock that was set back by hours causes a warning") {
  constexpr unix_ms hours_3 = 3 * 3'600'000;
  now += hours_3;
  const auto sequencer = start();
  REQUIRE(ask<id_lease>(sequencer, lease_ids{1, {}}));
  CHECK(events.take_all().empty());
  now -= hours_3;
  const auto lease = ask<id_lease>(sequencer, lease_ids{1, {}});
  REQUIRE(lease);
  CHECK(snowflake::time_of(lease->first) >= now + hours_3); // ids still rise
  CHECK(snowflake::display_time(lease->first,
                                snowflake::ts_beside(lease->first, now))
        == now); // the time that clients see
  const auto lines = events.take_all();
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].level == log_level::warning);
  CHECK(lines[0].text.find("clock is 10800 s behind") != std::string::npos);
  // The sequencer warns only once.
  REQUIRE(ask<id_lease>(sequencer, lease_ids{1, {}}));
  CHECK(events.take_all().empty());
}

} // namespace sequencer_test
