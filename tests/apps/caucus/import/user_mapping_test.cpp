// Tests how the users of an export get their ids.
#include "apps/caucus/import/user_mapping.hpp"
#include "model/ids.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

namespace user_mapping_test {

using namespace caucus;
using namespace caucus::cli;

TEST_CASE("the user id comes from the chosen field, if that is a valid id") {
  CHECK(choose_user_id(id_source::name, "ann", "a@x", "U1") == "ann");
  CHECK(choose_user_id(id_source::email, "ann", "a@x", "U1") == "a@x");
  CHECK(choose_user_id(id_source::email, "ann", "", "U1") == "ann");
  CHECK(choose_user_id(id_source::name, "Ann Lee", "a@x", "U1") == "U1");
  CHECK(choose_user_id(id_source::id, "ann", "a@x", "U1") == "U1");
}

TEST_CASE("a contested id goes only to the user with the best claim") {
  user_mapping users;
  users.add({.key = "1", .user = "ann", .state = source_user_state::outsider});
  users.add(
    {.key = "2", .user = "ann", .state = source_user_state::deactivated});
  users.add({.key = "3", .user = "sam"});
  users.add({.key = "4", .user = "sam"});
  users.add({.key = "5", .user = bot_id("builds")});
  CHECK(users.assign_ids({}).size() == 4);
  CHECK(users.find("1")->user == derive_id("ann", "1"));
  CHECK(users.find("2")->user == "ann");
  CHECK(users.find("3")->user == derive_id("sam", "3"));
  CHECK(users.find("4")->user == derive_id("sam", "4"));
  CHECK(users.find("5")->user != bot_id("builds"));
}

TEST_CASE("a user can be renamed, but not to another user's id") {
  user_mapping users;
  users.add({.key = "1", .user = "root"});
  users.add({.key = "2", .user = "ann"});
  CHECK_THROWS_AS(user_mapping{users}.assign_ids({{"root", "ann"}}),
                  std::runtime_error);
  CHECK_THROWS_AS(user_mapping{users}.assign_ids({{"rot", "old"}}),
                  std::runtime_error);
  users.assign_ids({{"root", "old-root"}});
  CHECK(users.find("1")->user == "old-root");
}

TEST_CASE("a bot gets a valid id that users cannot register") {
  CHECK(bot_id("Jenkins CI") == "Jenkins_CI~bot");
  CHECK(bot_id("\u00e4") != bot_id("\u00f6"));
  for (const auto& name : {std::string(300, 'x'), std::string{"\u00e4"}}) {
    CHECK(valid_user_id(bot_id(name)));
    CHECK_FALSE(valid_own_name(bot_id(name)));
  }
}

} // namespace user_mapping_test
