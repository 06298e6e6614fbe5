// Tests that a rolled-back disk is detected, and that there are no false
// positives.
#include "cluster/rollback/disk_stamp.hpp"
#include "cluster/rollback/rollback_detector.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <random>

namespace rollback_detector_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

struct disk_image {
  disk_report report{};
  std::uint64_t sequence = 0;
};

/// Uses the detector as apps/caucusd/node_rollback.cpp does.
struct machine {
  explicit machine(std::uint16_t number) {
    cached.report.own.node = node_id{number};
    wipe();
  }

  void start(const disk_image& image) {
    cached = image;
    synced = 0;
    detector = std::make_unique<rollback_detector>();
    detector->start(cached.report, {++last_id, cached.sequence},
                    [this] { return synced; });
    save();
    durable = cached;
  }

  void wipe() {
    start({.report = {.own = {cached.report.own.node, ++last_id}}});
  }

  void save() { cached = {detector->report(), cached.sequence + 1}; }

  void restart() {
    save();
    start(cached);
  }

  /// Simulates synced writes. Returns the record of them that the node would
  /// send to its peers for rollback detection.
  disk_history write(std::uint64_t count = 10) {
    synced = cached.sequence += count;
    durable = cached;
    return detector->report().own;
  }

  static inline std::uint64_t last_id = 0;
  disk_image cached;  // survives kill -9
  disk_image durable; // survives a power cut
  std::uint64_t synced = 0;
  std::unique_ptr<rollback_detector> detector;
};

bool shake_hands(machine& dialer, machine& other) {
  const auto rejection = other.detector->check_peer(dialer.detector->report());
  return !dialer.detector->check_peer(other.detector->report()) && !rejection;
}

/// Node C's disk has been rolled back. Only node A has seen the lost writes.
struct rolled_back_c {
  rolled_back_c() {
    REQUIRE(b.detector->record(c.write()));
    const auto snapshot = c.cached;
    REQUIRE(a.detector->record(c.write()));
    a.restart();
    newest = c.cached;
    c.start(snapshot);
  }

  machine a{0};
  machine b{1};
  machine c{2};
  disk_image newest;
};

} // namespace

TEST_CASE_FIXTURE(rolled_back_c, "a rolled-back node is quarantined for good") {
  SUBCASE("at once") {}
  SUBCASE("after it has written more than it lost, and has restarted") {
    c.write(1000);
    c.restart();
  }
  CHECK_FALSE(shake_hands(c, a));
  c.restart();
  CHECK(c.detector->quarantine() == quarantine_cause::rolled_back);
  CHECK_FALSE(shake_hands(b, c));
  CHECK(shake_hands(a, b));
}

TEST_CASE_FIXTURE(
  rolled_back_c,
  "a node's newest data directory and an empty one are accepted") {
  CHECK_FALSE(shake_hands(a, c));
  c.start(newest);
  CHECK(shake_hands(a, c));
  c.wipe();
  CHECK(shake_hands(a, c));
}

TEST_CASE_FIXTURE(
  rolled_back_c, "a node that was away learns of the lost writes from a peer") {
  CHECK(shake_hands(b, c));
  CHECK(shake_hands(a, b));
  CHECK_FALSE(b.detector->record(c.write()));
  CHECK_FALSE(shake_hands(b, c));
  CHECK(c.detector->is_quarantined());
}

TEST_CASE_FIXTURE(
  rolled_back_c,
  "nodes that formed quorums with diverging histories of a node never link") {
  CHECK(shake_hands(b, c));
  SUBCASE("the new history is shorter") {
    CHECK(b.detector->record(c.write(1)));
  }
  SUBCASE("the new history is longer") {
    CHECK(b.detector->record(c.write(1000)));
  }
  CHECK(a.detector->check_peer(b.detector->report()).has_value());
  CHECK(b.detector->check_peer(a.detector->report()).has_value());
  CHECK_FALSE(a.detector->is_quarantined());
  CHECK_FALSE(b.detector->is_quarantined());
}

TEST_CASE("crashes, power cuts, new disks and late messages are no rollback") {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    std::mt19937 random{seed};
    std::array<machine, 4> machines{machine{0}, machine{1}, machine{2},
                                    machine{3}};
    std::vector<disk_report>
      sent; // each report may arrive at any time, and repeatedly
    for (int step = 0; step < 3000; ++step) {
      auto& one = machines[random() % machines.size()];
      sent.push_back(one.detector->report());
      const auto age = random() % (random() % 2 == 0 ? 8 : sent.size());
      const auto& message = sent[sent.size() - 1 - age % sent.size()];
      const bool is_own = message.own.node == sent.back().own.node;
      switch (random() % 6) {
        case 0: one.write(1 + random() % 3); break;
        case 1: one.save(); break;
        case 2: one.start(random() % 2 == 0 ? one.cached : one.durable); break;
        case 3: REQUIRE((is_own || one.detector->record(message.own))); break;
        case 4: REQUIRE((is_own || !one.detector->check_peer(message))); break;
        default:
          if (random() % 100 == 0)
            one.wipe();
      }
    }
  }
}

TEST_CASE("a disk stamp expires if its writes are lost, however many follow") {
  machine single{0};
  single.write();
  const auto kept = make_stamp(*single.detector);
  const auto snapshot = single.cached;
  single.write();
  const auto lost = make_stamp(*single.detector);
  single.start(snapshot);
  for (int i = 0; i < 3; ++i) {
    CHECK(check_stamp(*single.detector, kept) == errc::none);
    CHECK(check_stamp(*single.detector, lost) == errc::cursor_expired);
    single.write();
  }
  CHECK(check_stamp(*single.detector, "") == errc::none);
  CHECK(check_stamp(*single.detector, kept.substr(4)) == errc::bad_request);
  single.wipe();
  CHECK(check_stamp(*single.detector, lost) == errc::none);
}

TEST_CASE("a disk stamp survives any number of power cuts") {
  machine single{0};
  std::vector<std::string> stamps;
  for (std::size_t i = 0; i < limits::disk_runs_max + 3; ++i) {
    if (i % 2 == 0)
      single.write();
    single.save(); // this write is not synced
    stamps.push_back(make_stamp(*single.detector));
    single.start(single.durable);
  }
  for (const auto& stamp : stamps)
    CHECK(check_stamp(*single.detector, stamp) == errc::none);
}

} // namespace rollback_detector_test
