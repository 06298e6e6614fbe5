// Tests which group roles are set when an import is repeated.
#include "apps/caucus/import/group_changes.hpp"

#include <doctest/doctest.h>

namespace group_changes_test {

using namespace caucus::cli;

/// Whether repeating an import promotes the member Ann to owner. The fake node
/// responds to each command with `fields`.
bool promotes_ann(const std::string& fields) {
  const node_api node{.run = [&](const std::string&) {
    return R"([{"ok":{"members":[{"user":"ann","role":"member"}],)" + fields
           + "}}]";
  }};
  import_summary summary;
  const auto roles = find_roles_to_set(
    node, "a:tea", {{"ann", "owner"}},
    [&] {
      return group_changes{node, "a:tea"};
    },
    summary);
  CHECK(roles.size() + summary.kept.count == 1);
  return roles.contains("ann");
}

TEST_CASE("a second import gives no role to a user who has left before") {
  CHECK(promotes_ann(
    R"("messages":[{"ev":"conv.member_added","members":["ann"]}])"));
  CHECK(!promotes_ann(
    R"("messages":[{"ev":"conv.member_removed","members":["ann"]}])"));
}

TEST_CASE("a second import gives no role if a demotion may have expired") {
  CHECK(promotes_ann(R"("first_seq":1)"));
  // A deleted group had the same id, so this group's history starts at a later
  // seq although nothing has expired.
  CHECK(promotes_ann(R"("start":7,"first_seq":8)"));
  CHECK(!promotes_ann(R"("first_seq":2)"));
}

TEST_CASE("a second import fails if expired history prevents a demotion") {
  const node_api node{.run = [](const std::string&) -> std::string {
    return R"([{"ok":{"members":[{"user":"ann","role":"admin"}],)"
           R"("first_seq":2}}])";
  }};
  const auto read_changes = [&] { return group_changes{node, "a:tea"}; };
  import_summary summary;
  const auto roles = find_roles_to_set(node, "a:tea", {{"ann", "member"}},
                                       read_changes, summary);
  CHECK(roles.empty());
  CHECK(!summary.is_complete());
}

} // namespace group_changes_test
