// Tests the chains of the `issuer-moves` setting.
#include "model/accounts/issuer_settings.hpp"

#include <doctest/doctest.h>

namespace issuer_settings_test {

TEST_CASE("issuer moves form chains in any order, without branches or cycles") {
  caucus::issuer_moves moves;
  CHECK(moves.add("c", "d"));
  CHECK(moves.add("a", "b"));
  CHECK_FALSE(moves.are_same("a", "d"));
  CHECK(moves.add("b", "c"));
  CHECK_FALSE(moves.add("d", "a"));
  CHECK_FALSE(moves.add("a", "x"));
  CHECK_FALSE(moves.add("x", "d"));
  CHECK_FALSE(moves.add("x", "x"));
  CHECK(moves.names_of("c") == std::vector<std::string>{"a", "b", "c", "d"});
  CHECK(moves.names_of("x") == std::vector<std::string>{"x"});
}

} // namespace issuer_settings_test
