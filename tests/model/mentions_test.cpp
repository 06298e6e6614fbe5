// The names after an @ in a text.
#include "model/mentions.hpp"

#include <doctest/doctest.h>

namespace mentions_test {

using namespace caucus;

namespace {

std::string names_in(std::string_view text) {
  std::string names;
  for (const auto& user : find_mentions(text).users)
    names += user.value() + ' ';
  return names;
}

} // namespace

TEST_CASE("each user after an @ is mentioned once") {
  CHECK(names_in("@ann and @bob, @ann.") == "ann bob ");
  CHECK(names_in("@Ann, @eva+x@example.org.") == "Ann eva+x@example.org ");
  CHECK(names_in("(@a.b-c_d) _@ann_ 请@bob看一下") == "a.b-c_d ann bob ");
  CHECK(names_in("it`s\n@ann `") == "ann ");
}

TEST_CASE("addresses and code mention nobody") {
  CHECK(names_in("a@b.c, é@b, @anné, @ , @/ https://x.org/@ann").empty());
  CHECK(names_in("`@ann` ```\n@bob\n```").empty());
  CHECK(!find_mentions("`@everyone`").all);
}

TEST_CASE("the wider audience counts") {
  CHECK(find_mentions("@Here!").all == audience::here);
  CHECK(find_mentions("@channel @here").all == audience::everyone);
}

} // namespace mentions_test
