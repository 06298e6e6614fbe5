// Tests the time series behind the charts of the admin page.
#include "cluster/activity/activity_history.hpp"
#include "cluster/activity/activity_meter.hpp"

#include <doctest/doctest.h>

namespace activity_test {

using namespace caucus;
using namespace caucus::cluster;
using namespace std::chrono_literals;

namespace {

using buckets = std::vector<std::uint64_t>;

constexpr unix_ms full_hour = 1'800'000'000'000;

activity_sample sample_from(std::uint16_t number, std::uint64_t free = 900) {
  return {node_id{number}, 5, 1, {0, 4}, 20, free};
}

} // namespace

TEST_CASE("an activity sample counts from the previous one") {
  activity_meter meter;
  auto totals = sample_from(1);
  const auto read_totals = [&totals] { return totals; };
  CHECK_FALSE(meter.take_sample(full_hour - 3000, read_totals).has_value());
  CHECK(meter.take_sample(full_hour, read_totals).value().messages == 5);
  CHECK_FALSE(meter.take_sample(full_hour + 9999, read_totals).has_value());
  totals.messages = 7;
  totals.deliveries = {2, 4};
  const auto next = meter.take_sample(full_hour + 10'200, read_totals).value();
  CHECK(next.messages == 2);
  CHECK(next.errors == 0);
  CHECK(next.deliveries == buckets{2});
  CHECK(next.connections == 20);
}

TEST_CASE("early and late samples of all nodes make one point") {
  activity_history history;
  history.add(sample_from(0), full_hour - 3000);
  history.add(sample_from(1, 300), full_hour);
  CHECK(history.read(1h, full_hour + 100).empty());
  history.add(sample_from(1), full_hour + 3000);
  const auto points = history.read(1h, full_hour + 3000);
  REQUIRE(points.size() == 1);
  CHECK(points[0].begin_ms == full_hour - 10'000);
  CHECK(points[0].nodes == 2);
  CHECK(points[0].connections == 40);
  CHECK(points[0].messages == 15);
  CHECK(points[0].errors == 3);
  CHECK(points[0].deliveries == buckets{0, 12});
  CHECK(points[0].free_bytes == 300);
}

TEST_CASE("a point of the daily chart shows a brief node outage") {
  activity_history history;
  history.add(sample_from(0), full_hour + 10'000);
  history.add(sample_from(1), full_hour + 10'000);
  history.add(sample_from(0), full_hour + 20'000);
  const auto points = history.read(24h, full_hour + 60'000);
  REQUIRE(points.size() == 1);
  CHECK(points[0].nodes == 1);
  CHECK(points[0].connections == 40);
  CHECK(points[0].messages == 15);
  CHECK(points[0].duration_ms == 20'000);
}

TEST_CASE("the activity history keeps one day, also if the clock goes back") {
  activity_history history;
  for (int hour = 0; hour < 30; ++hour)
    history.add(sample_from(0), full_hour + in_ms(hour * 1h));
  CHECK(history.read(48h, full_hour + in_ms(30h)).size() == 24);
  CHECK(history.read(1h, full_hour + in_ms(29h + 1min)).size() == 1);
  history.add(sample_from(0), full_hour + in_ms(7h));
  CHECK(history.read(48h, full_hour + in_ms(30h)).size() == 2);
}

TEST_CASE("a quantile of deliveries is interpolated within its bucket") {
  activity_point point;
  CHECK_FALSE(point.delivery_ms(0.5).has_value());
  point.deliveries = {0, 0, 98, 0, 2};
  CHECK(point.delivery_ms(0.49).value() == doctest::Approx(3));
  CHECK(point.delivery_ms(0.99).value() == doctest::Approx(12));
}

} // namespace activity_test
