// Tests which of a user's tokens are valid.
#include "model/accounts/token_rule.hpp"

#include <doctest/doctest.h>

namespace token_rule_test {

using namespace caucus;

namespace {

const auto idp = issuer_hash("idp");

} // namespace

TEST_CASE("a token is valid only in its own epoch") {
  const token_rule rule{3, 100, {}};
  CHECK(rule.allows({1, 3, 50, 0}));
  CHECK_FALSE(rule.allows({1, 2, 500, 0}));
  // The epoch rises when all of a user's tokens are revoked. A token with a
  // future epoch can exist only after data loss, and is rejected too.
  CHECK_FALSE(rule.allows({1, 4, 500, 0}));
}

TEST_CASE(
  "an external token is valid if it was issued after the last revocation") {
  CHECK(token_rule{0, 0, {}, idp}.allows({1, 9, 0, idp}));
  const token_rule rule{3, 100, {}, idp};
  CHECK_FALSE(rule.allows({1, 3, 100, idp}));
  CHECK(rule.allows({1, 3, 101, idp}));
}

TEST_CASE("a token that was logged out is invalid") {
  const token_rule rule{3, 100, {{7, 1000}, {8, 1000}}};
  CHECK_FALSE(rule.allows({8, 3, 50, 0}));
  CHECK(rule.allows({9, 3, 50, 0}));
  const token_rule theirs{3, 100, {{7, 1000}}, idp};
  CHECK_FALSE(theirs.allows({7, 3, 150, idp}));
  CHECK(theirs.allows({9, 3, 150, idp}));
}

TEST_CASE("all of a user's tokens come from the same issuer") {
  const token_rule ours{3, 0, {}};
  const token_rule theirs{3, 0, {}, idp};
  CHECK_FALSE(ours.allows({1, 3, 50, idp}));
  CHECK_FALSE(theirs.allows({1, 3, 50, 0}));
  CHECK_FALSE(theirs.allows({1, 3, 50, issuer_hash("other")}));
  CHECK(theirs.allows({1, 3, 50, idp}));
}

} // namespace token_rule_test
