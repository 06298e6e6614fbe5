// Compares `claim_rules::implies` with the users whom the rules admit.
#include "auth/claim_rules.hpp"

#include <doctest/doctest.h>

#include <algorithm>

using namespace caucus::auth;

namespace claim_rules_test {

std::vector<claim_rules> make_all_rules() {
  std::vector<claim_rules> all;
  for (const auto* group : {"", "chat", "staff"})
    for (const auto* claim : {"groups", "roles"})
      for (const auto* domains : {"", "a.example", "a.example b.example"})
        for (const bool trusts : {false, true})
          all.push_back({trusts, domains, "email", group, claim});
  all.push_back({.group = "chat", .inherited = {{.group = "staff"}}});
  all.push_back({.group = "chat", .inherited = {{.domains = "a.example"}}});
  return all;
}

std::vector<std::string> make_all_users() {
  const auto lists
    = {"[]", R"(["chat"])", R"(["staff"])", R"(["chat","staff"])"};
  std::vector<std::string> all;
  for (const auto* groups : lists)
    for (const auto* roles : lists)
      for (const auto* domain : {"a", "b", "c"})
        for (const auto* verified : {"", R"("email_verified":true,)"})
          all.push_back(std::string{"{"} + verified + R"("groups":)" + groups
                        + R"(,"roles":)" + roles + R"(,"email":"ann@)" + domain
                        + R"(.example"})");
  return all;
}

TEST_CASE("rules imply others exactly if they admit no further user") {
  const auto rules = make_all_rules();
  std::vector<std::vector<std::size_t>> admitted(rules.size());
  const auto users = make_all_users();
  for (std::size_t user = 0; user < users.size(); ++user) {
    const claim_set claims{users[user]};
    for (std::size_t i = 0; i < rules.size(); ++i)
      if (check_claims(rules[i], claims))
        admitted[i].push_back(user);
  }
  for (std::size_t i = 0; i < rules.size(); ++i)
    for (std::size_t k = 0; k < rules.size(); ++k) {
      CAPTURE(rules[i].to_text());
      CAPTURE(rules[k].to_text());
      CHECK(rules[i].implies(rules[k])
            == std::ranges::includes(admitted[k], admitted[i]));
    }
}

} // namespace claim_rules_test
