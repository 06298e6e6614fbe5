// Tests when the failures of external services are logged and shown.
#include "actors/services/failure_monitor.hpp"

#include <doctest/doctest.h>

namespace failure_monitor_test {

using namespace caucus;

struct monitor_fixture {
  void repeat(const service_failure& failure,
              unsigned times = limits::failures_until_warning) {
    for (unsigned i = 0; i < times; ++i)
      monitor.record(failure, 0);
  }

  node_problems problems;
  event_log events;
  failure_monitor monitor{problems, events, "failed name=", "webhook_failing"};
};

TEST_CASE_FIXTURE(monitor_fixture,
                  "failure monitor: one line, and a warning that expires") {
  repeat({"a", "HTTP\x1b"
               "403\r\n"});
  const auto lines = events.take_all();
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].text == R"(msg=failed name=a reason="HTTP 403")");
  monitor.expire(in_ms(limits::failure_lifetime) - 1);
  CHECK(problems.get().at(0).text == "the webhook a is failing: HTTP 403");
  monitor.expire(in_ms(limits::failure_lifetime));
  CHECK(problems.get().empty());
}

TEST_CASE_FIXTURE(monitor_fixture,
                  "failure monitor: a success resets the count") {
  repeat({"a", "down"}, limits::failures_until_warning - 1);
  monitor.clear("a");
  repeat({"a", "down"}, limits::failures_until_warning - 1);
  CHECK(problems.get().empty());
}

TEST_CASE_FIXTURE(monitor_fixture,
                  "failure monitor: one user raises no warning") {
  repeat({"a", "down", failure_evidence::one_user, user_id{"eve"}}, 100);
  CHECK(problems.get().empty());
  repeat({"a", "down", failure_evidence::one_user, user_id{"bob"}}, 1);
  CHECK(problems.get().size() == 1);
}

TEST_CASE_FIXTURE(monitor_fixture, "failure monitor: warnings are bounded") {
  for (std::size_t i = 0; i <= limits::failing_services_max; ++i)
    repeat({std::to_string(i), "down"});
  CHECK(problems.get().size() == limits::failing_services_max);
}

} // namespace failure_monitor_test
