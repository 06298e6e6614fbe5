// Tests how `caucus load` counts lost and duplicated messages.
#include "apps/caucus/load/report.hpp"

#include <doctest/doctest.h>

namespace tally_test {

using namespace caucus::cli;

TEST_CASE("a missing message counts as lost, a repeated one as doubled") {
  tally found{"9-", {true, true, true, false}};
  CHECK(
    found.take(R"({"re":1,"messages":[{"seq":7,"cid":"9-0","body":{"n":0}},)"
               R"({"seq":8,"cid":"9-2"},{"seq":9,"cid":"9-2"}]})")
    == 7);
  const auto counts = found.counts();
  CHECK(counts.acknowledged == 3);
  CHECK(counts.lost == 1);
  CHECK(counts.doubled == 1);
}

TEST_CASE("reading ends at the first page without messages of this run") {
  tally found{"9-", {true}};
  CHECK(found.take(R"({"re":1,"messages":[{"seq":4,"cid":"8-0"}]})") == 0);
  CHECK(found.take(R"({"re":1,"messages":[]})") == 0);
  CHECK(found.counts().lost == 1);
  CHECK(found.take(R"({"re":1,"messages":[{"seq":5,"cid":"9-77"}]})") == 5);
  CHECK(found.counts().lost == 1); // the message is from another run
}

} // namespace tally_test
