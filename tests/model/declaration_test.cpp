// Tests the declarations and rate-limit costs of commands.
#include "model/frames/frame.hpp"

#include <doctest/doctest.h>

namespace declaration_test {

using namespace caucus;

namespace {

const conv_id tea{"g:1"};

std::vector<user_id> make_users(std::size_t count) {
  return std::vector<user_id>(count, user_id{"ann"});
}

struct undeclared {
  static quota_cost cost() { return {}; }
};
static_assert(!declared_command<undeclared>);

} // namespace

TEST_CASE("a declaration is found by its command and by its name") {
  CHECK(declaration_of(frame::op{frame::conv_join{tea}}).name == "conv.join");
  CHECK(frame::find_declaration("conv.pins")->is_paged);
  CHECK(frame::find_declaration("no.such") == nullptr);
}

TEST_CASE("a command costs more with more names and bytes") {
  CHECK(frame::msg_send{tea, "c", "{}", {}}.cost().units == 1);
  CHECK(frame::conv_create{conv_kind::group, make_users(5000), ""}.cost().units
        == 5001);
  CHECK(frame::conv_add{tea, make_users(100)}.cost().units == 102);
  CHECK(frame::msg_send{tea, "c", std::string(limits::body_bytes_max, 'x'),
                        make_users(50)}
          .cost()
          .units
        == 15);
  CHECK(frame::sync{frame::since_list(limits::since_max), ""}.cost().units
        == 126);
}

TEST_CASE("commands that store data are charged, and commands that undo them "
          "are free") {
  const auto bytes = [](const frame::op& op) { return cost_of(op).bytes; };
  CHECK(bytes(frame::msg_send{tea, "c", "{\"a\":1}", {}}) == 217);
  // Removing a reaction counts against the write quota if the command has an
  // idempotency key, because that key is stored.
  CHECK(bytes(frame::msg_react{tea, {}, "+1", false, "c"}) == 212);
  CHECK(bytes(frame::conv_update{tea, "title", {}}) > limits::data_bytes_max);
  CHECK(bytes(frame::msg_react{tea, {}, "+1", false}) == 0);
  CHECK(bytes(frame::msg_delete{tea, {}}) == 0);
  CHECK(bytes(frame::conv_update{tea, {}, false}) == 0);
  CHECK(bytes(frame::conv_remove{tea, make_users(9)}) == 0);
  CHECK(bytes(frame::conv_roles{tea, make_users(9), member_role::member}) == 0);
}

TEST_CASE("the presence of the busiest user costs a fraction of a second") {
  CHECK(presence_units(0) == 0);
  CHECK(presence_units(20) == 2);
  CHECK(presence_units(1'000'000) < limits::user_commands_per_second / 4);
}

TEST_CASE("each caller's quota is a fraction of what other callers have left "
          "in the pool") {
  constexpr fair_share pool{500, 4};
  std::size_t used = 0;
  for (const std::size_t share : {100, 80, 64, 52}) {
    std::size_t held = 0;
    for (; pool.allows(held, used); ++used)
      ++held;
    CHECK(held == share);
  }
  CHECK_FALSE(pool.allows(0, pool.size));
}

} // namespace declaration_test
