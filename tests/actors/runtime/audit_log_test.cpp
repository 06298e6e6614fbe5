// Tests the outcomes and the rate limit of the audit log.
#include "actors/runtime/audit_log.hpp"

#include <doctest/doctest.h>

namespace audit_log_test {

using namespace caucus;

struct fixture {
  fixture() {
    log.sink = [this](const std::string& line) { lines.push_back(line); };
  }

  bool fail(std::uint64_t source, std::chrono::minutes now = {}) {
    return log.add_limited(event, errc::bad_credentials, source, now);
  }

  std::vector<std::string> lines;
  audit_log log;
  audit_event event{.action = "op=x"};
};

TEST_CASE_FIXTURE(fixture, "an audited request gets exactly one outcome") {
  {
    const audited_request abandoned{log, event};
    audited_request{log, event}.finish(errc::none);
  }
  CHECK(lines
        == std::vector<std::string>{
          "msg=audit op=x request=1", "msg=audit op=x request=2",
          "msg=audit_result op=x request=2 outcome=ok",
          "msg=audit_result op=x request=1 outcome=unknown"});
}

TEST_CASE_FIXTURE(fixture,
                  "audited failures are limited per source and in total") {
  for (int i = 0; i < 1000; ++i)
    fail(1);
  CHECK(lines.size() == limits::audit_failures_per_minute);
  CHECK(fail(2));
  for (std::uint64_t prefix = 0; prefix < 10'000; ++prefix)
    fail(prefix << 16);
  CHECK(lines.size()
        == limits::audit_failures_per_minute * limits::audit_buckets);
  CHECK(fail(1, std::chrono::minutes{1}));
}

TEST_CASE_FIXTURE(fixture, "audited grants have their own limit per member") {
  const auto now = rate_bucket::time{} + std::chrono::hours{1};
  for (std::uint32_t i = 0; i < limits::audit_grants_per_minute; ++i)
    REQUIRE(log.admit_grant(event, 1, now));
  CHECK_FALSE(log.admit_grant(event, 1, now));
  CHECK(log.admit_grant(event, 2, now));
  CHECK(log.add_limited(event, errc::forbidden, 1, now));
}

TEST_CASE_FIXTURE(fixture, "a long member list counts as many grants") {
  const auto now = rate_bucket::time{} + std::chrono::hours{1};
  auto large = event;
  large.action.resize(limits::audit_grant_bytes
                      * limits::audit_grants_per_minute);
  CHECK(log.admit_grant(large, 1, now));
  CHECK_FALSE(log.admit_grant(event, 1, now));
}

} // namespace audit_log_test
