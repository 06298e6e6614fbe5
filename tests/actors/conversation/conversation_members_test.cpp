#include "tests/fixtures/actors/fake_node.hpp"

#include <doctest/doctest.h>

namespace conversation_members_test {

using namespace caucus;
using namespace caucus::test;

namespace {

const conv_id room{"g:1"};
const conv_id hub{"g:2"}; // a large group

struct with_rooms : fake_node {
  with_rooms() {
    std::vector<std::string> many;
    for (std::size_t i = 0; i <= limits::small_group_members_max; ++i)
      many.push_back("u" + std::to_string(1000 + i));
    for (const auto& name : many)
      disk->add_user(name);
    for (const auto* name : {"ann", "bob"})
      disk->add_user(name);
    disk->add_group(room.value(), {"ann", "bob"});
    disk->add_group(hub.value(), many);
  }

  void post(const std::string& user, const conv_id& conv) {
    REQUIRE(error_of(ask_conv(user, conv, message(conv, "c"))) == errc::none);
    forget();
  }

  errc read(const std::string& user, const conv_id& conv, std::uint64_t seq) {
    return error_of(
      ask_conv(user, conv, frame::mark_read{conv, message_seq{seq}}));
  }

  frame::member_page members(const std::string& user,
                             const frame::conv_members& request) {
    const auto page = ask_conv(user, request.conv, request);
    REQUIRE(error_of(page) == errc::none);
    return get<frame::member_page>(*page);
  }
};

} // namespace

TEST_CASE_FIXTURE(with_rooms,
                  "a read receipt is stored and sent to the author") {
  post("ann", room);
  CHECK(read("bob", room, 1) == errc::none);
  CHECK(disk->logged<advance_mark>().size() == 1);
  const auto told = events("mark");
  REQUIRE(told.size() == 1);
  CHECK(told[0].users->size() == 2);
  CHECK(told[0].content.outgoing.kind == net::traffic::ephemeral);
}

TEST_CASE_FIXTURE(with_rooms,
                  "an unchanged read position is not written to the Raft log") {
  post("ann", room);
  read("bob", room, 1);
  forget();
  CHECK(read("bob", room, 1) == errc::none);
  // Sending already advanced Ann's read position.
  CHECK(read("ann", room, 1) == errc::none);
  CHECK(disk->logged<advance_mark>().size() == 1);
  CHECK(heard->empty());
}

TEST_CASE_FIXTURE(with_rooms, "a read position is capped at the latest seq") {
  post("ann", room);
  read("bob", room, 1'000'000);
  CHECK(disk->logged<advance_mark>().front().read == message_seq{1});
}

TEST_CASE_FIXTURE(
  with_rooms, "in a large group, receipts are sent only to their own user") {
  post("u1000", hub);
  CHECK(read("u1001", hub, 1) == errc::none);
  const auto told = events("mark");
  REQUIRE(told.size() == 1);
  CHECK(names(*told[0].users) == std::vector<std::string>{"u1001"});
}

TEST_CASE_FIXTURE(with_rooms,
                  "typing is reported to the other watchers and not stored") {
  const auto before = disk->log.size();
  CHECK(error_of(ask_conv("ann", room, frame::typing_set{room, true}))
        == errc::none);
  const auto told = events("typing");
  REQUIRE(told.size() == 1);
  CHECK(told[0].except == user_id{"ann"});
  CHECK(told[0].is_for_watchers());
  CHECK(disk->log.size() == before);
}

TEST_CASE_FIXTURE(with_rooms,
                  "a large group gets at most one typing event per second") {
  const auto is_told = [this](const char* user, bool on) {
    forget();
    REQUIRE(ask_conv(user, hub, frame::typing_set{hub, on}));
    return !events("typing").empty();
  };
  CHECK(is_told("u1000", true));
  CHECK_FALSE(is_told("u1001", true));
  CHECK_FALSE(is_told("u1001", false));
  CHECK(is_told("u1000", false));
  CHECK_FALSE(is_told("u1000", false));
  advance(limits::large_typing_interval);
  CHECK(is_told("u1001", true));
}

TEST_CASE_FIXTURE(with_rooms,
                  "members are listed with their read positions and presence") {
  disk->apply(set_last_seen{user_id{"bob"}, 77});
  up("ann", 1);
  post("ann", room);
  const auto page = members("bob", {room, {}, 0});
  REQUIRE(page.members.size() == 2);
  CHECK(page.members[0].member.user == user_id{"ann"});
  CHECK(page.members[0].member.read == message_seq{1});
  CHECK(page.members[0].presence.status == presence_status::online);
  CHECK(page.members[1].presence.status == presence_status::offline);
  CHECK(page.members[1].presence.last_seen_ms == 77);
  CHECK(page.next.empty());
}

TEST_CASE_FIXTURE(with_rooms, "an invisible member is listed as offline") {
  up("ann", 1);
  ask_user("ann", frame::presence_set{presence_status::invisible});
  const auto page = members("bob", {room, {}, 0});
  CHECK(page.members[0].presence.status == presence_status::offline);
}

TEST_CASE_FIXTURE(
  with_rooms,
  "typing and receipts of an invisible user are not sent to others") {
  post("ann", room);
  post("ann", room);
  const auto say = [this](frame::op op, bool hidden) {
    conv_call call{room, user_id{"bob"}, connection_id{1}, std::move(op)};
    call.hidden = hidden;
    CHECK(error_of(ask<frame::reply>(services->actors.router, call))
          == errc::none);
  };
  const auto bob_as_seen_by = [this](const char* reader) {
    return members(reader, {room, {}, 0}).members[1].member.read.value();
  };
  say(frame::typing_set{room, true}, true);
  CHECK(heard->empty());
  say(frame::mark_read{room, message_seq{1}}, true);
  const auto told = events("mark"); // sent to Bob's other devices
  REQUIRE(told.size() == 1);
  CHECK(names(*told[0].users) == std::vector<std::string>{"bob"});
  CHECK(bob_as_seen_by("bob") == 1);
  CHECK(bob_as_seen_by("ann") == 0);
  forget();
  say(frame::mark_read{room, message_seq{1}}, false); // visible again
  REQUIRE(events("mark").size() == 1);
  CHECK(events("mark")[0].users->size() == 2);
  CHECK(bob_as_seen_by("ann") == 1);
}

TEST_CASE_FIXTURE(with_rooms,
                  "frames list their recipients only in small groups") {
  const auto last_frame = [this](const char* user) {
    forget();
    REQUIRE(error_of(ask_conv(user, hub, message(hub, "c"))) == errc::none);
    return events("message").at(0);
  };
  CHECK(last_frame("u1001").users->empty());
  CHECK(last_frame("u1002").group.has_value());
  CHECK(read("ann", hub, 1) == errc::conv_not_found);
  CHECK(error_of(ask_conv("u1001", hub, frame::conv_leave{hub})) == errc::none);
  CHECK(read("u1001", hub, 1) == errc::conv_not_found);
  CHECK(events("conv.added").empty());
  CHECK(last_frame("u1003").users->size() == limits::small_group_members_max);
}

TEST_CASE_FIXTURE(with_rooms, "members of a large group are listed in pages") {
  std::string after;
  std::size_t seen = 0;
  std::size_t pages = 0;
  do {
    const auto page = members("u1000", {hub, after, 40});
    seen += page.members.size();
    after = page.next;
    ++pages;
  } while (!after.empty());
  CHECK(seen == limits::small_group_members_max + 1);
  CHECK(pages == 3);
}

TEST_CASE_FIXTURE(with_rooms, "the size of a page of members is limited") {
  const auto page = members("u1000", {hub, {}, 100'000});
  CHECK(page.members.size() == limits::list_page_max);
  CHECK(!page.next.empty());
}

TEST_CASE_FIXTURE(
  with_rooms,
  "only members may watch a group; a direct conversation cannot be watched") {
  const auto watch = [this](const std::string& user, const conv_id& conv) {
    return error_of(ask_conv(user, conv, frame::presence_watch{{}, conv}));
  };
  CHECK(watch("ann", room) == errc::none);
  CHECK(watch("u1000", hub) == errc::none);
  CHECK(watch("ann", hub) == errc::conv_not_found);
  const auto pair = direct_conv_id(user_id{"ann"}, user_id{"bob"});
  const frame::conv_create make{conv_kind::direct, {user_id{"bob"}}, {}};
  REQUIRE(error_of(ask_conv("ann", pair, make)) == errc::none);
  CHECK(watch("ann", pair) == errc::bad_request);
}

} // namespace conversation_members_test
