// Tests the suggestions for mistyped names.
#include "support/suggestion.hpp"

#include <doctest/doctest.h>

namespace suggestion_test {

TEST_CASE("the closest name is suggested, but only if it is similar") {
  const auto suggest = [](const std::string& typed) {
    return caucus::did_you_mean(typed, {"data", "tls-ca", "tls-cert"}, "--");
  };
  for (const auto* typed : {"dat", "daata", "dota", "dtaa", "data-dir"})
    CHECK(suggest(typed) == "; did you mean --data?");
  CHECK(suggest("tls-crt") == "; did you mean --tls-cert?");
  for (const auto* typed : {"", "d", "port"})
    CHECK(suggest(typed).empty());
  CHECK(suggest("data" + std::string(1000, 'x')).empty());
}

} // namespace suggestion_test
