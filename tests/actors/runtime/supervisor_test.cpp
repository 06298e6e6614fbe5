#include "actors/runtime/supervisor.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <string>
#include <vector>

namespace supervisor_test {

using namespace caucus;

namespace {

/// An actor that fails when it receives a tick.
class brittle : public caf::event_based_actor {
public:
  using caf::event_based_actor::event_based_actor;

  caf::behavior make_behavior() override {
    return {[](caf::tick_atom) { throw std::runtime_error("broken"); }};
  }
};

struct fixture : test::deterministic {
  caf::actor watched() {
    auto actor = spawn<brittle>();
    tell(supervisor, caf::monitor_atom_v,
         caf::actor_cast<caf::strong_actor_ptr>(actor), std::string{"brittle"});
    run();
    return actor;
  }

  std::vector<std::string> lines;
  supervisor_actor supervisor = spawn<supervisor_impl>(
    [this](std::string_view line, bool) { lines.emplace_back(line); });
};

} // namespace

TEST_CASE_FIXTURE(fixture, "the supervisor does nothing while all actors run") {
  watched();
  CHECK(lines.empty());
}

TEST_CASE_FIXTURE(fixture,
                  "an actor that throws ends the process and is named") {
  auto actor = watched();
  tell(actor, caf::tick_atom_v);
  run();
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].find("actor=brittle") != std::string::npos);
}

TEST_CASE_FIXTURE(fixture,
                  "an actor that was dead before it was watched is detected") {
  auto actor = spawn<brittle>();
  kill(actor);
  tell(supervisor, caf::monitor_atom_v,
       caf::actor_cast<caf::strong_actor_ptr>(actor), std::string{"late"});
  run();
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].find("actor=late") != std::string::npos);
}

} // namespace supervisor_test
