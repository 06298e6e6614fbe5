// Tests edits, deletions, reactions and pins, and how unread messages are
// counted.
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

#include <string>

namespace apply_entries_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const user_id eve{"eve"};
const conv_id group{"g:1"};
constexpr message_seq first{1};

struct talk : test::machine_fixture {
  talk() : machine_fixture(shard_of(group)) {
    run(create_conversation{group, conv_kind::group, ann, "", {ann, bob}, 7});
    run(append_message{group, bob, "c1", "{\"a\":1}", {ann}, next()});
  }

  message_id next() { return message_id{++last}; }
  apply_result edit(const user_id& who, const std::string& body,
                    message_seq target = first) {
    return run(edit_message{group, who, target, body, next()});
  }
  apply_result erase(const user_id& who, message_seq target = first) {
    return run(delete_message{group, who, target, next()});
  }
  apply_result react(const user_id& who, const std::string& text,
                     bool on = true, message_seq target = first) {
    return run(react_message{group, who, target, text, on, next()});
  }
  apply_result pin(const user_id& user, std::uint64_t target, bool on = true) {
    return run(pin_message{group, user, message_seq{target}, on, next()});
  }
  conv_entry entry(std::uint64_t seq) {
    const auto message = row<conv_entry>(keys.message(group, message_seq{seq}));
    const auto change = row<conv_entry>(keys.change(group, message_seq{seq}));
    REQUIRE(message.has_value() != change.has_value());
    const auto entry = message ? *message : *change;
    REQUIRE(entry.target().has_value() == change.has_value());
    return entry;
  }
  template <class Kind>
  Kind content(std::uint64_t seq) {
    return get<Kind>(entry(seq).content);
  }
  message_entry message(std::uint64_t seq) {
    return content<message_entry>(seq);
  }
  conversation_row conv() {
    return row<conversation_row>(keys.conversation(group)).value();
  }
  member_row member(const user_id& user) {
    return row<member_row>(keys.member(group, user.value())).value();
  }

  std::uint64_t last = 100;
};

} // namespace

TEST_CASE_FIXTURE(talk,
                  "an edit gets a seq of its own and changes its target") {
  const auto done = edit(bob, "{\"a\":2}");
  CHECK(done.fresh);
  CHECK(message(1).body == "{\"a\":2}");
  CHECK(message(1).edited_ms == snowflake::time_of(message_id{last}));
  CHECK(message(1).cid == "c1");
  CHECK(entry(2).from == bob);
  // The stored edit event has no body. The new text is in the edited message.
  CHECK(content<edit_entry>(2) == edit_entry{first});
  auto told = entry(2);
  told.seq = message_seq{2}; // on disk, the seq is part of the key
  told.content = edit_entry{first, "{\"a\":2}"};
  CHECK(test::content_of<entry_result>(done).entry == told);
  CHECK(conv().head == message_seq{2});
  CHECK(conv().last_id == message_id{last});
  CHECK(conv().last_message == first);
}

TEST_CASE_FIXTURE(talk, "a repeated edit changes nothing") {
  edit(bob, "{\"a\":2}");
  CHECK(edit(bob, "{\"a\":2}") == apply_result{});
  CHECK(conv().head == message_seq{2});
}

TEST_CASE_FIXTURE(talk, "only the author can edit; an admin can delete") {
  CHECK(edit(ann, "{}").error == errc::forbidden);
  CHECK(edit(eve, "{}").error == errc::conv_not_found);
  run(append_message{group, ann, "c2", "{\"b\":1}", {}, next()});
  CHECK(erase(bob, message_seq{2}).error == errc::forbidden);
  CHECK(erase(ann).fresh); // the owner deletes bob's message
  CHECK(conv().head == message_seq{3});
}

TEST_CASE_FIXTURE(talk, "a deleted message loses its body and its reactions") {
  react(ann, "+1");
  CHECK(erase(bob).fresh);
  CHECK(content<tombstone_entry>(1)
        == tombstone_entry{"c1", false, snowflake::time_of(message_id{last})});
  CHECK(content<deletion_entry>(3).target == first);
  CHECK(erase(bob) == apply_result{}); // a retry
  CHECK(edit(bob, "{}").error == errc::message_not_found);
  CHECK(react(ann, "+1").error == errc::message_not_found);
}

TEST_CASE_FIXTURE(talk, "only an existing message can be edited") {
  CHECK(edit(bob, "{}", message_seq{9}).error == errc::message_not_found);
  edit(bob, "{}");
  CHECK(edit(bob, "{\"c\":1}", message_seq{2}).error
        == errc::message_not_found); // an edit is not a message
  CHECK(run(edit_message{conv_id{"g:2"}, bob, first, "{}", next()}).error
        == errc::conv_not_found);
}

TEST_CASE_FIXTURE(talk, "an edit can change a message of the same batch") {
  apply(append_message{group, bob, "c2", "{\"a\":1}", {}, next()});
  CHECK(apply(edit_message{group, bob, message_seq{2}, "{}", next()}).fresh);
  CHECK(
    apply(react_message{group, ann, message_seq{2}, "+1", true, next()}).fresh);
  end_batch();
  CHECK(message(2).body == "{}");
  CHECK(message(2).reactions == std::vector{reaction_row{"+1", {ann}}});
}

TEST_CASE_FIXTURE(talk, "a reaction is added once and removed once") {
  CHECK(react(bob, "+1").fresh);
  CHECK(react(bob, "+1") == apply_result{});
  CHECK(react(ann, "+1").fresh);
  CHECK(message(1).reactions == std::vector{reaction_row{"+1", {ann, bob}}});
  CHECK(content<reaction_entry>(3) == reaction_entry{first, "+1", true});
  CHECK(react(ann, "+1", false).fresh);
  CHECK(react(ann, "+1", false) == apply_result{});
  CHECK(react(bob, "+1", false).fresh);
  CHECK(message(1).reactions.empty());
  CHECK_FALSE(content<reaction_entry>(5).added);
}

TEST_CASE_FIXTURE(talk,
                  "the number of different reactions to a message is limited") {
  for (std::size_t i = 0; i < limits::reactions_max; ++i)
    CHECK(react(bob, std::to_string(i)).fresh);
  CHECK(react(bob, "more").error == errc::too_large);
  CHECK(react(ann, "0").fresh); // this reaction already exists
}

TEST_CASE_FIXTURE(talk, "the seqs of deleted messages are stored") {
  for (const auto* cid : {"c2", "c3"})
    run(append_message{group, bob, cid, "{}", {}, next()});
  erase(bob, message_seq{2});
  erase(bob, message_seq{2}); // a retry
  erase(ann, message_seq{3});
  const auto noted = row<deleted_row>(keys.deleted(group, 0));
  REQUIRE(noted);
  CHECK(noted->count(0, 0, 3) == 2);
  CHECK(noted->count(0, 2, 3) == 1);
  CHECK(noted->count(0, 0, 1) == 0);
}

TEST_CASE("deleted messages are counted across stored ranges") {
  deleted_row row;
  constexpr auto size = deleted_row::run_size;
  row.add(size);         // the first seq of range 1
  row.add(2 * size - 1); // the last seq of range 1
  CHECK(row.count(1, 0, 10 * size) == 2);
  CHECK(row.count(1, size, 2 * size) == 1);
  CHECK(row.count(1, size - 1, size) == 1);
  CHECK(row.count(1, 2 * size - 1, 3 * size) == 0);
  CHECK(row.count(1, size, size) == 0);
  deleted_row again;
  REQUIRE(decode(encode(row), again));
  CHECK(again.deleted == row.deleted);
}

TEST_CASE_FIXTURE(
  talk, "own messages never count as unread, wherever a receipt lands") {
  constexpr std::uint64_t head = 6 * limits::sent_ahead_max;
  for (std::uint64_t seq = 2; seq <= head; ++seq)
    run(append_message{
      group, seq % 2 == 0 ? ann : bob, std::to_string(seq), "{}", {}, next()});
  erase(ann, message_seq{2});
  for (std::uint64_t seq = 2; seq < head; seq += 3) {
    run(advance_mark{group, ann, {}, message_seq{seq}});
    const auto reader = member(ann);
    std::uint64_t tracked = 0;
    for (const auto& own : reader.sent_ahead)
      tracked += own.count;
    CHECK(tracked == head / 2 - reader.read.value() / 2);
  }
}

TEST_CASE_FIXTURE(talk, "only messages count as unread") {
  CHECK(member(ann).read_ordinal == 0);
  CHECK(member(bob).read_ordinal == 1); // his own message
  react(bob, "+1");
  edit(bob, "{}");
  CHECK(conv().ordinal == 1);
  run(append_message{group, bob, "c2", "{}", {}, next()}); // seq 4
  run(append_message{group, bob, "c3", "{}", {}, next()}); // seq 5
  CHECK(conv().ordinal == 3);
  CHECK(conv().last_message == message_seq{5});
  run(advance_mark{group, ann, {}, message_seq{3}});
  CHECK(member(ann).read_ordinal == 1);
  run(advance_mark{group, ann, message_seq{5}, {}}); // delivered, but not read
  CHECK(member(ann).read_ordinal == 1);
  run(advance_mark{group, ann, {}, message_seq{4}});
  CHECK(member(ann).read_ordinal == 2);
  react(bob, "-1");
  run(advance_mark{group, ann, {}, message_seq{6}});
  CHECK(member(ann).read_ordinal == 3);
}

TEST_CASE_FIXTURE(talk, "a reaction does not mark earlier messages as read") {
  run(append_message{group, bob, "c2", "{}", {}, next()});
  react(ann, "+1");
  CHECK(member(ann).read == message_seq{0});
  CHECK(member(ann).read_ordinal == 0);
}

TEST_CASE_FIXTURE(talk, "a retry of an edit returns the edit's raised time") {
  REQUIRE(edit(bob, "{\"a\":2}").fresh); // in the same millisecond
  const edit_message change{group, bob, first, "{\"a\":3}", next(), "e1"};
  const auto done = test::position_in(run(change));
  REQUIRE(done.ts != change.ts);
  CHECK(test::position_in(run(change)).ts == done.ts);
}

TEST_CASE_FIXTURE(talk, "a late retry of an edit does not undo a newer one") {
  const auto edit_as = [this](const char* cid, const char* body) {
    return run(edit_message{group, bob, first, body, next(), cid});
  };
  // A message already uses this idempotency key.
  CHECK(edit_as("c1", "{\"a\":4}").error == errc::conflict);
  const auto done = edit_as("e1", "{\"a\":2}");
  CHECK(done.fresh);
  CHECK(edit_as("e2", "{\"a\":3}").fresh);
  const auto again = edit_as("e1", "{\"a\":2}");
  auto original = test::position_in(done);
  original.superseded = true;
  CHECK(again == apply_result{.content = original});
  CHECK(message(1).body == "{\"a\":3}");
  CHECK(edit_as("e2", "{\"a\":4}").error == errc::conflict);
  CHECK(edit_as("e1", "{\"a\":4}") == again); // confirms no guess of the text
}

TEST_CASE_FIXTURE(talk, "no retry reveals a reaction to a deleted message") {
  const auto react_as = [this](const char* cid, const char* text) {
    return run(react_message{group, ann, first, text, true, next(), cid});
  };
  REQUIRE(react_as("r1", "yes").fresh);
  REQUIRE_FALSE(react_as("r2", "yes").fresh); // has a hash, but no entry
  CHECK(react_as("r1", "no").error == errc::conflict);
  erase(bob);
  for (const auto* cid : {"r1", "r2"}) {
    CHECK(react_as(cid, "yes").error == errc::none);
    CHECK(react_as(cid, "no") == react_as(cid, "yes"));
  }
}

TEST_CASE_FIXTURE(
  talk,
  "the newer of two edits has the later time, even if the clocks disagree") {
  const auto edit_at = [this](unix_ms ts, const char* body) {
    return run(edit_message{group, bob, first, body, next(), "", ts});
  };
  CHECK(test::position_in(edit_at(9000, "{\"a\":2}")).ts
        == 9000); // from a clock that is ahead
  CHECK(test::position_in(edit_at(5000, "{\"a\":3}")).ts == 9001);
  CHECK(message(1).edited_ms == 9001);
  CHECK(entry(3).ts == 9001);
  CHECK(test::position_in(edit_at(9500, "{\"a\":4}")).ts == 9500);
}

TEST_CASE_FIXTURE(talk, "a late retry does not restore a removed reaction") {
  const auto react_as = [this](const char* cid, bool on) {
    return run(react_message{group, ann, first, "+1", on, next(), cid});
  };
  CHECK(react_as("r1", true).fresh);
  CHECK(react_as("r2", true) == apply_result{}); // the reaction already exists
  CHECK(react_as("r3", false).fresh);
  for (const auto* late : {"r1", "r2"})
    CHECK_FALSE(react_as(late, true).fresh);
  CHECK(test::position_in(react_as("r2", true)).seq == message_seq{});
  CHECK(message(1).reactions.empty());
}

TEST_CASE_FIXTURE(talk, "a refused edit can be repeated with the same cid") {
  const auto edit_as = [this](const user_id& who) {
    return run(edit_message{group, who, first, "{}", next(), "e1"});
  };
  CHECK(edit_as(ann).error == errc::forbidden);
  CHECK(edit_as(ann).error == errc::forbidden);
  CHECK(edit_as(bob).fresh);
}

TEST_CASE_FIXTURE(talk, "a pin is added once and removed once") {
  run(append_message{group, bob, "c2", "{}", {}, next()});
  CHECK(pin(ann, 2).fresh);
  CHECK(test::position_in(pin(ann, 1)).seq == message_seq{4});
  CHECK(pin(ann, 2) == apply_result{});
  CHECK(conv().pins == std::vector{message_seq{2}, first});
  CHECK(content<pin_entry>(4) == pin_entry{first, true});
  CHECK(pin(ann, 2, false).fresh);
  CHECK(pin(ann, 2, false) == apply_result{});
  CHECK(conv().pins == std::vector{first});
  CHECK_FALSE(content<pin_entry>(5).pinned);
}

TEST_CASE_FIXTURE(talk, "members can pin in a public group") {
  CHECK(pin(eve, 1).error == errc::conv_not_found);
  CHECK(pin(bob, 1).error == errc::forbidden);
  run(update_conversation{group, ann, {}, true, next()});
  CHECK(pin(bob, 1).fresh);
}

TEST_CASE_FIXTURE(talk, "a deleted message loses its pin") {
  CHECK(pin(ann, 1).fresh);
  CHECK(erase(bob).fresh);
  CHECK(conv().pins.empty());
  CHECK(pin(ann, 1).error == errc::message_not_found);
  CHECK(pin(ann, 2).error == errc::message_not_found); // not a message
}

TEST_CASE_FIXTURE(talk, "a conversation has a limited number of pins") {
  for (std::size_t i = 0; i < limits::pins_max; ++i)
    run(append_message{group, bob, std::to_string(i), "{}", {}, next()});
  for (std::size_t i = 1; i <= limits::pins_max; ++i)
    CHECK(pin(ann, i).fresh);
  CHECK(pin(ann, limits::pins_max + 1)
        == rejected(errc::too_large, "the limit is 50 pins per conversation"));
  CHECK(pin(ann, 7, false).fresh);
  CHECK(pin(ann, limits::pins_max + 1).fresh);
}

} // namespace apply_entries_test
