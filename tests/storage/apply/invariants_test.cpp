// Tests what the state machine does when one of its invariants is broken.
#include "support/invariant.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include <csignal>
#include <unistd.h>

namespace invariants_test {

using namespace caucus;

const conv_id group{"g:1"};
const user_id ann{"ann"};
std::vector<std::string> logged;

struct checked_group : test::machine_fixture {
  checked_group() : machine_fixture(shard_of(group)) {
    run(create_conversation{group, conv_kind::group, ann, "", {ann}, 1});
    logged.clear();
    set_invariant_logger(
      [](std::string_view line) { logged.emplace_back(line); });
  }

  ~checked_group() {
    set_invariant_logger(nullptr);
    abort_on_broken_invariants();
  }

  apply_result send() {
    return run(append_message{
      group, ann, std::to_string(index), "{}", {}, message_id{index}});
  }
};

TEST_CASE_FIXTURE(checked_group,
                  "a release logs and counts a broken invariant") {
  abort_on_broken_invariants(false);
  const auto before = count_broken_invariants();
  view.conversation(keys, group)->row.owner_count = 2;
  for (int i = 0; i < 50; ++i)
    CHECK(send().fresh);
  CHECK(count_broken_invariants() == before + 50);
  REQUIRE(logged.size() == 2);
  CHECK(logged[1]
        == "msg=invariant_broken rule=\"every owner is a member\" times=10 "
           "subject=g:1");
}

TEST_CASE_FIXTURE(checked_group, "a test aborts at a broken invariant") {
  send();
  auto& member = *view.member(keys, group, ann);
  member.row.last_sent = {};
  view.changed(member);
  const auto child = ::fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    const rlimit no_core{};
    ::setrlimit(RLIMIT_CORE, &no_core);
    std::signal(SIGABRT, SIG_DFL); // otherwise doctest would report the abort
    end_batch();
    ::_exit(0);
  }
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(WTERMSIG(status) == SIGABRT);
}

} // namespace invariants_test
