// Tests that the number of incoming webhooks is limited, and that the state
// machine validates each post.
#include "model/limits/back_ends.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace apply_hooks_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const conv_id group{"g:1"};

/// Ann's group, with one incoming webhook.
struct hooked_group : test::machine_fixture {
  hooked_group() : machine_fixture(shard_of(group)) {
    run(create_conversation{group, conv_kind::group, ann, "ops", {ann}, 7});
    REQUIRE(create("alerts") == errc::none);
  }

  errc create(std::string name) {
    hook.name = std::move(name);
    do
      std::next_permutation(hook.token.begin(),
                            hook.token.begin() + hook_id_size);
    while (shard_of_hook(hook.token) != shard_of(group));
    return run(create_hook{hook}).error;
  }
  errc post() {
    return run(append_message{.conv = group,
                              .from = hook_author(hook.id()),
                              .cid = std::to_string(++count),
                              .body = "{}",
                              .id = snowflake::make(snowflake::epoch_ms + count,
                                                    node_id{1}, 0),
                              .hook = "alerts"})
      .error;
  }

  hook_row hook{"abcdefghijklmnopqrstuvwxyzabcdef", group, "", ann};
  std::int64_t count = 0;
};

} // namespace

TEST_CASE_FIXTURE(hooked_group,
                  "a post after the revocation of its incoming webhook fails") {
  CHECK(post() == errc::none);
  run(revoke_hook{group, hook.id(), ann});
  CHECK(post() == errc::conv_not_found);
}

TEST_CASE_FIXTURE(hooked_group,
                  "a group has a limited number of incoming webhooks") {
  for (std::size_t i = 1; i < limits::hooks_per_group_max; ++i)
    REQUIRE(create(std::to_string(i)) == errc::none);
  CHECK(create("more") == errc::too_large);
  CHECK(create("alerts") == errc::none);
}

TEST_CASE_FIXTURE(hooked_group,
                  "incoming webhooks are deleted with their group") {
  run(delete_conversation{group, ann, true, 7});
  CHECK_FALSE(row<hook_row>(keys.hook(hook.id())));
  CHECK_FALSE(row<hook_index_row>(keys.hook_index(group, hook.id())));
}

} // namespace apply_hooks_test
