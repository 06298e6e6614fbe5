// Tests the ids of group chats.
#include "auth/group_id.hpp"
#include "model/ids.hpp"

#include <doctest/doctest.h>

#include <cmath>
#include <set>

namespace group_id_test {

using namespace caucus;

TEST_CASE("a new group's id has at least 96 random bits") {
  std::set<conv_id> made;
  std::string used;
  for (int i = 0; i < 1000; ++i) {
    const auto id = auth::new_group_id();
    CHECK(valid_conv_id(id.value()));
    CHECK(is_secret(id));
    CHECK(std::log2(26) * double(id.value().size() - 2) >= 96);
    made.insert(id);
    used += id.value().substr(2);
  }
  CHECK(made.size() == 1000);
  CHECK(std::set<char>(used.begin(), used.end()).size() == 26);
}

TEST_CASE("a group's id follows from its creator, the cid and the secret") {
  const std::string secret(32, 'k');
  const user_id ann{"ann"};
  const auto id = auth::group_id_for(secret, ann, "c1");
  CHECK(valid_conv_id(id.value()));
  CHECK(is_secret(id));
  CHECK(id.value().size() == auth::new_group_id().value().size());
  CHECK(auth::group_id_for(secret, ann, "c1") == id);
  CHECK(auth::group_id_for(secret, ann, "c2") != id);
  CHECK(auth::group_id_for(secret, user_id{"bob"}, "c1") != id);
  CHECK(auth::group_id_for(std::string(32, 'x'), ann, "c1") != id);
}

} // namespace group_id_test
