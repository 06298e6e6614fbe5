// Tests pub/sub between nodes. ./dev check sim runs the same simulation with
// thousands of seeds.
#include "tests/fixtures/simulator/sim_pubsub.hpp"

#include <doctest/doctest.h>

namespace sim_pubsub_test {

using namespace caucus::test;

namespace {

bool finds(pubsub_mutant mutant, const std::string& failure) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed)
    if (sim_pubsub{seed, mutant}.run() == failure)
      return true;
  return false;
}

} // namespace

TEST_CASE("no session misses a frame while leaders change and links break") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    CHECK(sim_pubsub{seed, pubsub_mutant::none}.run() == "");
  }
}

TEST_CASE("the simulator finds every way to forget a subscription") {
  using enum pubsub_mutant;
  for (const auto mutant :
       {registry_forgets_subscription, publisher_forgets_subscription,
        list_forgets_subscription, confirms_without_publishers,
        trusts_restarted_registry, ignores_loss_of_registry}) {
    CAPTURE(mutant);
    CHECK(finds(mutant, "a session has missed a frame silently"));
  }
}

TEST_CASE("the simulator finds a subscription that never ends") {
  CHECK(finds(pubsub_mutant::never_unsubscribes,
              "a frame has reached a node without a session"));
}

} // namespace sim_pubsub_test
