// Tests who may click a message's button, which click wins, and how votes are
// counted.
#include "model/limits/jobs.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

namespace apply_buttons_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

using counts = std::vector<std::uint32_t>;

const user_id ann{"ann"};
const user_id bob{"bob"};
const user_id cat{"cat"};
const conv_id group{"g:1"};
const button_set poll{{{"yes", "Yes"}, {"no", "No"}}};
const button_set approval{poll.actions, true};

/// Ann owns the group, and writes the messages.
struct buttons : test::machine_fixture {
  buttons() : machine_fixture(shard_of(group)) {
    run(create_conversation{
      group, conv_kind::group, ann, "", {ann, bob, cat}, 7});
    run(note_reach{group, cat, 1, true});
  }

  message_id next() { return message_id{index + 1}; }
  append_message message_with(std::optional<button_set> set) {
    return {.conv = group,
            .from = ann,
            .cid = std::to_string(index),
            .body = R"({"text":""})",
            .id = next(),
            .buttons = std::move(set)};
  }
  void send(const append_message& message) {
    target = run(message).as<entry_result>()->entry.seq;
  }
  click_button click_of(const user_id& from, const std::string& action) {
    return {group, from, target, action, 0, std::to_string(index), next()};
  }
  apply_result click(const user_id& from, const std::string& action) {
    return run(click_of(from, action));
  }
  message_entry message() {
    return get<message_entry>(
      row<conv_entry>(keys.message(group, target)).value().content);
  }
  std::size_t vote_rows() {
    return view
      .keys_in(keys.begin_of(data_table::vote),
               keys.end_of_table(data_table::vote))
      .size();
  }
  void set_read_only(read_only_mode mode) {
    REQUIRE(run(update_conversation{.conv = group,
                                    .from = ann,
                                    .id = next(),
                                    .policy = policy_patch{.read_only = mode}})
              .fresh);
  }

  message_seq target;
};

} // namespace

TEST_CASE_FIXTURE(buttons, "only the first click of a batch decides") {
  send(message_with(approval));
  const auto winning = click_of(bob, "no");
  const auto first = apply(winning);
  CHECK(apply(click_of(cat, "yes")).error == errc::conflict);
  end_batch();
  const auto& entry = first.as<entry_result>()->entry;
  CHECK(*entry.as<click_entry>() == click_entry{target, "no", true});
  CHECK(message().buttons->decision
        == button_decision{bob, "no", time_of_entry(winning)});
  CHECK(click(bob, "no").error == errc::conflict);
  CHECK(click(bob, "").error == errc::bad_request);
  run(delete_message{group, ann, target, next()});
  CHECK(click(cat, "yes").error == errc::message_not_found);
  CHECK(run(winning).as<duplicate_result>()->seq == entry.seq);
}

TEST_CASE_FIXTURE(buttons, "a bot decides only others' requests that name it") {
  cluster_version = version_1_1;
  const auto click_as_bot = [this](const user_id& bot) {
    auto command = click_of(bot, "yes");
    command.by_bot = true;
    return run(command).error;
  };
  auto named = approval;
  named.allowed = {ann, bob};
  for (const auto& set : {poll, approval, named}) {
    send(message_with(set));
    CHECK(click_as_bot(ann) == errc::forbidden);
    CHECK(click_as_bot(bob)
          == (set == approval ? errc::forbidden : errc::none));
  }
}

TEST_CASE_FIXTURE(buttons, "a decision keeps its text from version 4 on") {
  for (const bool is_upgraded : {false, true}) {
    cluster_version = is_upgraded ? version_1_1 : 3;
    send(message_with(approval));
    run(edit_message{group, ann, target, R"({"pay":40})", next()});
    auto seen = click_of(bob, "yes");
    seen.edited_ms = message().edited_ms.value();
    run(seen);
    for (const auto* body : {R"({"pay":99})", "{}"})
      run(edit_message{group, ann, target, body, next()});
    const auto decision = message().buttons->decision.value();
    CHECK(decision.body == (is_upgraded ? R"({"pay":40})" : ""));
    CHECK(decision.edited_ms == (is_upgraded ? seen.edited_ms : 0));
  }
}

TEST_CASE_FIXTURE(buttons, "an approval keeps its hash until its deletion") {
  auto sent = message_with(approval);
  send(sent);
  SUBCASE("edited before the decision") {}
  SUBCASE("edited after the decision") {
    click(bob, "yes");
  }
  run(edit_message{group, ann, target, R"({"text":"paid"})", next()});
  CHECK_FALSE(run(sent).as<duplicate_result>()->superseded);
  run(delete_message{group, ann, target, next()});
  CHECK(run(sent).as<duplicate_result>()->superseded);
}

TEST_CASE_FIXTURE(buttons, "no retry reveals a vote in a deleted poll") {
  send(message_with(poll));
  const auto vote = click_of(bob, "yes");
  auto guess = vote;
  guess.action = "no";
  run(vote);
  CHECK(run(guess).error == errc::conflict);
  run(delete_message{group, ann, target, next()});
  CHECK(run(vote).error == errc::none);
  CHECK(run(guess) == run(vote));
}

TEST_CASE_FIXTURE(buttons, "each user has one vote, which may change") {
  send(message_with(poll));
  const auto early = click_of(bob, "yes");
  run(early);
  click(cat, "yes");
  const auto moved = click(bob, "no");
  CHECK(moved.as<entry_result>()->entry.as<click_entry>()->counts
        == counts{1, 1});
  CHECK_FALSE(click(bob, "no").fresh);
  CHECK_FALSE(run(early).fresh);
  CHECK(click(bob, "maybe").error == errc::bad_request);
  CHECK(click(cat, "").fresh);
  CHECK_FALSE(click(cat, "").fresh);
  CHECK(message().buttons->counts == counts{0, 1});
  CHECK(vote_rows() == 1);
}

TEST_CASE_FIXTURE(buttons, "a click is never unread, and causes no push") {
  send(message_with(poll));
  const auto unpushed = rows.committed.at(keys.unpushed(group));
  const auto result = click(bob, "yes");
  CHECK(result.as<entry_result>()->entry.ordinal == 1);
  CHECK(result.outbox_rows == 0);
  CHECK(rows.committed.at(keys.unpushed(group)) == unpushed);
}

TEST_CASE_FIXTURE(buttons, "a click must name the newest edit") {
  send(message_with(poll));
  auto early = click_of(cat, "no");
  run(early);
  run(edit_message{group, ann, target, "{}", next()});
  auto seen = click_of(bob, "yes");
  CHECK(run(seen).error == errc::conflict);
  seen.edited_ms = early.edited_ms = message().edited_ms.value();
  CHECK(run(early).as<duplicate_result>() != nullptr);
  CHECK(run(seen).fresh);
  CHECK(message().buttons->counts == counts{1, 1});
}

TEST_CASE_FIXTURE(buttons,
                  "the times of edits and a decision keep their order") {
  send(message_with(approval));
  const auto edit = [this](const char* body, unix_ms ts) {
    run(edit_message{.conv = group,
                     .from = ann,
                     .target = target,
                     .body = body,
                     .id = next(),
                     .ts = ts});
    return message().edited_ms.value();
  };
  auto seen = click_of(bob, "yes");
  seen.edited_ms = edit(R"({"text":"5"})", 9000);
  seen.ts = 2000; // from a slow clock
  run(seen);
  CHECK(message().buttons->decision.value().at_ms == 9000);
  CHECK(edit(R"({"text":"5000"})", 2000) == 9001);

  send(message_with(approval));
  auto first = click_of(bob, "yes");
  first.ts = 9000;
  run(first);
  CHECK(edit(R"({"text":"5000"})", 2000) == 9001);
}

TEST_CASE_FIXTURE(buttons, "a streamed message takes clicks once it is done") {
  for (const auto status : {stream_status::done, stream_status::cancelled}) {
    auto streamed = message_with(approval);
    streamed.stream = stream_start{9, "Delete"};
    send(streamed);
    CHECK(click(bob, "yes").error == errc::conflict);
    run(close_message{group, ann, target, status, next()});
    CHECK(click(bob, "yes").fresh == (status == stream_status::done));
  }
}

TEST_CASE_FIXTURE(buttons, "the `for` restriction applies even to a service") {
  send(message_with(button_set{poll.actions, true, {bob}}));
  auto privileged = click_of(user_id{"shop"}, "yes");
  privileged.privileged = true;
  CHECK(run(privileged).error == errc::forbidden);
  CHECK(click(ann, "yes").error == errc::forbidden);
  CHECK(click(bob, "yes").fresh);
}

TEST_CASE_FIXTURE(
  buttons,
  "readers may vote, unless timed out or the conversation is read-only") {
  send(message_with(poll));
  set_read_only(read_only_mode::members);
  CHECK(click(bob, "yes").fresh);
  run(mute_member{group, ann, bob, INT64_MAX, next()});
  CHECK(click(bob, "no").error == errc::muted);
  CHECK(click(bob, "").fresh);
  set_read_only(read_only_mode::all);
  CHECK(click(cat, "no").error == errc::forbidden);
}

TEST_CASE_FIXTURE(buttons, "a retry of a send must have the same buttons") {
  auto sent = message_with(approval);
  send(sent);
  CHECK(run(sent).as<duplicate_result>() != nullptr);
  for (const auto& other : std::vector<std::optional<button_set>>{
         std::nullopt, poll, button_set{poll.actions, true, {bob}},
         button_set{{{"yes", "No"}, {"no", "Yes"}}, true}}) {
    sent.buttons = other;
    CHECK(run(sent).error == errc::conflict);
  }
}

TEST_CASE_FIXTURE(buttons, "a job deletes the votes of a large poll") {
  send(message_with(poll));
  click(bob, "yes"); // a vote in another poll, which must survive
  send(message_with(poll));
  for (std::size_t i = 0; i < limits::job_step_reactions.after + 5; ++i) {
    auto vote = click_of(user_id{"u" + std::to_string(i)}, "no");
    vote.privileged = true;
    run(vote);
  }
  CHECK(rows.committed.at(keys.message(group, target)).size() < 120);
  run(delete_message{group, ann, target, next()});
  CHECK(vote_rows() == 6);
  run(advance_job{});
  CHECK(vote_rows() == 1);
}

} // namespace apply_buttons_test
