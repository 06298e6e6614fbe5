// Tests how defaults and overrides determine a permission.
#include "model/rights/user_rights.hpp"

#include <doctest/doctest.h>

namespace rights_test {

using namespace caucus;

TEST_CASE("a denial overrides a grant, and a grant overrides the default") {
  const right_overrides unset{};
  const right_overrides yes{.allowed = right::edit};
  const right_overrides no{.denied = right::edit};
  for (const auto& of_user : {unset, yes, no})
    for (const auto& of_conv : {unset, yes, no})
      for (const bool restricted : {false, true})
        for (const auto denied : {no_rights, right_set(right::edit)}) {
          const user_row user{.restricted = restricted, .rights = of_user};
          const conversation_row conv{.policy = conv_policy{of_conv}};
          const bool expected = of_user != no && of_conv != no
                                && (of_user == yes || of_conv == yes
                                    || (!restricted && denied.empty()));
          CHECK(rights_in(conv, rights_of_user(user, denied), false)
                  .has(right::edit)
                == expected);
        }
}

TEST_CASE("the commands of ordinary users and of admins carry no permission "
          "overrides") {
  CHECK_FALSE(rights_of_user({}, no_rights).has_value());
  const user_row admin{.role = user_role::admin, .restricted = true};
  CHECK_FALSE(rights_of_user(admin, all_rights).has_value());
}

TEST_CASE("a patch changes only the permissions that it names") {
  const auto result
    = patched(right_overrides{{right::edit, right::pin}, right::leave},
              right_patch{.denied = right::edit, .cleared = right::leave});
  CHECK((result == right_overrides{right::pin, right::edit}));
}

} // namespace rights_test
