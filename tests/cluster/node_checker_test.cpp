// Tests the health checks that depend on one node's counters and gauges.
#include "cluster/health/node_checker.hpp"
#include "model/limits/health.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <random>

namespace node_checker_test {

using namespace caucus;
using namespace caucus::cluster;
using namespace std::chrono_literals;
using names = std::vector<std::string>;

constexpr auto step = in_ms(limits::health_sample_interval);

struct watched_node {
  /// Samples for `time`, and calls `traffic` before each sample. Returns the
  /// checks that fail at the end.
  names run(
    std::chrono::seconds time, const std::function<void()>& traffic = [] {}) {
    names failing;
    for (const auto end = now + in_ms(time); now < end; now += step) {
      traffic();
      failing.clear();
      for (const auto& problem : checker.update(measured, now, now))
        failing.push_back(problem.check);
      has_warned |= !failing.empty();
    }
    return failing;
  }

  void add(const std::string& request, std::uint64_t good, std::uint64_t bad) {
    measured.errors[request].total += good + bad;
    measured.errors[request].bad += bad;
  }

  node_checker checker;
  node_measurements measured;
  mono_ms now = in_ms(std::chrono::days{1000});
  bool has_warned = false;
};

TEST_CASE("any request that keeps failing is reported within a minute") {
  std::minstd_rand random{1};
  for (int round = 0; round < 200; ++round) {
    watched_node node;
    const bool is_essential = random() % 2 == 0;
    const std::string request = is_essential ? "msg.send" : "msg.search";
    const auto retry_samples = 1 + random() % 8;
    const auto others = random() % 64; // succeed meanwhile, in other shards
    CAPTURE(round);
    node.run(std::chrono::seconds{random() % 100},
             [&] { node.add(request, others, 0); });
    CHECK_FALSE(node.has_warned);
    std::uint64_t sample = 0;
    // The first failure takes a command's timeout of 10 s.
    CHECK(node.run(50s, [&] {
      node.add("mark.read", 10'000, 0);
      node.add(request, others, sample++ % retry_samples == 0 ? 1 : 0);
    }) == names{is_essential ? "chat_failing" : "requests_failing"});
    CHECK(node.run(30s).empty());
  }
}

TEST_CASE_FIXTURE(watched_node, "short outages and rare errors raise nothing") {
  for (int outage = 0; outage < 10; ++outage) {
    run(20s, [&] { add("msg.send", 0, 1000); });
    run(30s, [&] { add("msg.send", 1000, 0); });
  }
  run(1h, [&] { add("msg.send", 1000, 1); });
  run(24h);
  CHECK_FALSE(has_warned);
}

TEST_CASE("a rare request that always fails is reported until one succeeds") {
  for (const std::chrono::seconds interval : {30s, 90s, 600s, 3000s}) {
    CAPTURE(interval.count());
    watched_node node;
    for (unsigned failures = 1; failures <= 6; ++failures) {
      node.add("upload", 0, 1);
      node.add("download", 100, 0);
      CHECK(node.run(interval).empty()
            == (failures < limits::symptom_failures));
    }
    node.add("upload", 1, 0);
    CHECK(node.run(2s).empty());
  }
}

TEST_CASE_FIXTURE(watched_node,
                  "a burst of failures counts as one rare failure") {
  for (unsigned burst = 1; burst <= limits::symptom_failures; ++burst) {
    CHECK_FALSE(has_warned);
    run(10s, [&] { add("conv.create", 0, 1); });
    run(10min);
  }
  CHECK(has_warned);
  CHECK(run(25min).empty());
}

TEST_CASE_FIXTURE(watched_node,
                  "a tenth of the sends must be slow for a warning") {
  const auto sends = [&](std::uint64_t slow) {
    return run(1min, [&] {
      measured.slow_sends.total += 100;
      measured.slow_sends.bad += slow;
    });
  };
  CHECK(sends(9).empty());
  CHECK(sends(10) == names{"slow_sends"});
  CHECK(sends(0).empty());
}

TEST_CASE_FIXTURE(watched_node, "a slow fan-out is a symptom") {
  const auto add_slow = [&] {
    ++measured.slow_deliveries.total;
    ++measured.slow_deliveries.bad;
  };
  CHECK(run(1min, add_slow) == names{"slow_delivery"});
}

TEST_CASE_FIXTURE(watched_node, "a condition must last for its check's delay") {
  measured.is_purge_pending = true;
  CHECK(run(5h).empty());
  measured.is_purge_pending = false;
  run(2s);
  measured.is_purge_pending = true;
  CHECK(run(5h).empty());
  CHECK(run(2h) == names{"purge_overdue"});
}

TEST_CASE_FIXTURE(watched_node,
                  "only the node that makes the backups finds them overdue") {
  CHECK(run(48h).empty());
  measured.last_backup_ms = now;
  CHECK(run(26h).empty());
  CHECK(run(2h) == names{"backup_overdue"});
  measured.backup_interval = 24h;
  CHECK(run(2s).empty());
}

TEST_CASE(
  "a certificate's warning begins after an ACME client would renew it") {
  constexpr auto day = in_ms(std::chrono::days{1});
  const auto check_at = [](bool is_for_clients, unix_ms lifetime, unix_ms now) {
    return check_certificate({"a.pem", is_for_clients, 0, lifetime}, now)
      .value_or(node_problem{})
      .check;
  };
  CHECK(check_at(true, 90 * day, 75 * day).empty());
  CHECK(check_at(true, 90 * day, 77 * day) == "certificate_expiring");
  CHECK(check_at(true, 6 * day, 4 * day).empty());
  CHECK(check_at(true, 6 * day, 5 * day) == "certificate_expiring");
  CHECK(check_at(true, 6 * day, 7 * day) == "client_certificate_invalid");
  CHECK(check_at(false, 6 * day, 7 * day) == "cluster_certificate_invalid");
}

TEST_CASE("a certificate must be valid already, and so must its chain") {
  const auto early = check_certificate({"a.pem", true, 60'000, 900'000}, 0);
  REQUIRE(early);
  CHECK(early->is_critical);
  CHECK(early->text.find("is not valid until 1970-01-01 00:01")
        != early->text.npos);
  const auto check_chain_at = [](unix_ms now) {
    return check_certificate({"a.pem", true, 0, 1000, 100, 500}, now)
      .value_or(node_problem{})
      .check;
  };
  CHECK(check_chain_at(99) == "certificate_chain_invalid");
  CHECK(check_chain_at(100).empty());
  CHECK(check_chain_at(499) == "certificate_expiring");
  CHECK(check_chain_at(501) == "certificate_chain_invalid");
}

} // namespace node_checker_test
