// Tests the options of `caucus load`.
#include "apps/caucus/load/load.hpp"

#include <doctest/doctest.h>

namespace options_test {

using namespace caucus::cli;

TEST_CASE("a remote target is refused unless it is allowed") {
  load_options options{.urls = {"ws://10.0.0.1:80"}};
  CHECK(!complete(options));
  options.allow_remote = true;
  CHECK(complete(options));
}

TEST_CASE("reading back needs a scenario that sends messages") {
  load_options options{.workload = scenario::idle, .read_back = true};
  CHECK(!complete(options));
  options.workload = scenario::groups;
  CHECK(complete(options));
}

TEST_CASE("each scenario has its defaults") {
  load_options send{.workload = scenario::send};
  REQUIRE(complete(send));
  CHECK(send.connections == 32);
  CHECK(send.users == 32);
  CHECK(send.window == 256);
  load_options fanout{.workload = scenario::fanout};
  REQUIRE(complete(fanout));
  CHECK(fanout.connections == 100);
  CHECK(fanout.members == 100);
  load_options idle{.workload = scenario::idle};
  REQUIRE(complete(idle));
  CHECK(idle.connections == 1000);
  CHECK(idle.users == 16);
}

TEST_CASE("--window and --rate exclude each other") {
  load_options options{.window = 4, .rate = 10};
  CHECK(!complete(options));
  options.window = 0;
  CHECK(complete(options));
  CHECK(options.window == 0);
}

TEST_CASE("a remote target needs --allow-remote, also with TLS") {
  load_options options{.urls = {"wss://chat.example.org"}};
  CHECK(!complete(options));
  options.allow_remote = true;
  CHECK(complete(options));
}

TEST_CASE("more sessions than ports are refused") {
  load_options options{.workload = scenario::idle, .connections = 60'000};
  CHECK(!complete(options));
}

TEST_CASE(
  "the scenario `day` needs an API key, and has one connection per user") {
  load_options day{.workload = scenario::day, .users = 5000};
  CHECK(!complete(day));
  day.key = "key";
  auto paced = day;
  paced.rate = 100;
  CHECK(!complete(paced));
  REQUIRE(complete(day));
  CHECK(day.connections == 5000);
}

TEST_CASE("the scenario history has a window and one group") {
  load_options pages{.workload = scenario::history};
  REQUIRE(complete(pages));
  CHECK(pages.window == 64);
  CHECK(pages.members == pages.connections);
}

} // namespace options_test
