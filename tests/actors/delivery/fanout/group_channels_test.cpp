#include "actors/delivery/fanout/group_roster.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

namespace group_channels_test {

using namespace caucus;
using namespace caucus::test;

namespace {

const conv_id hall{"g:1"};
const user_id ann{"ann"};
const user_id bob{"bob"};
using texts = std::vector<std::string>;

/// Ann and Bob are online, and the group is in their conversation lists.
struct with_hall : connection_fixture {
  with_hall() {
    script.on_check = [this](const check_token&) {
      return frame::reply{frame::user_reply{{}, false, listed}};
    };
    script.on_read
      = [this](const read_conversation& query) -> caf::result<conv_snapshot> {
      if (read_error != errc::none)
        return caf::make_error(read_error);
      checked = query.users;
      return conv_snapshot{conversation_row{.head = message_seq{9}}, members};
    };
    enter("ann", out);
    enter("bob", bobs);
  }

  void send(const char* text,
            std::optional<group_audience> group = group_audience{},
            std::vector<user_id> users = {}, bool joins = false) {
    const net::outgoing frame{std::make_shared<const std::string>(text),
                              net::traffic::message,
                              hall,
                              {}};
    tell(relay,
         fan_out{.users = std::make_shared<const std::vector<user_id>>(users),
                 .content = {frame},
                 .group = group,
                 .joins = joins});
    run();
  }

  std::vector<conv_id> listed{hall};
  std::vector<member_row> members{{ann}, {bob}};
  std::vector<user_id> checked;
  errc read_error = errc::none;
  std::shared_ptr<fake_sink> bobs = std::make_shared<fake_sink>();
};

} // namespace

TEST_CASE_FIXTURE(
  with_hall,
  "the recipients of a group's frames are read once from its member rows") {
  members.pop_back();
  send("1");
  checked.clear();
  send("2");
  CHECK(out->take() == texts{"1", "2"});
  CHECK(bobs->take().empty());
  CHECK(checked.empty());
}

TEST_CASE_FIXTURE(with_hall, "a removed member gets no later frame") {
  send("1");
  members.pop_back();
  SUBCASE("the removal arrives") {
    send("2", group_audience{message_seq{2}, message_seq{}}, {bob});
    send("3", group_audience{message_seq{2}});
    CHECK(bobs->take() == texts{"1", "2"});
    CHECK(checked == std::vector{bob});
  }
  SUBCASE("the removal is lost") {
    send("3", group_audience{message_seq{2}});
    CHECK(bobs->take() == texts{"1"});
  }
  CHECK(out->take().back() == "3");
}

TEST_CASE_FIXTURE(with_hall, "hidden history stays hidden in a large group") {
  members.back().first_seq = message_seq{5};
  send("text", group_audience{.readers_of = message_seq{4}});
  send("blank", group_audience{.kept_from = message_seq{4}});
  CHECK(out->take() == texts{"text"});
  CHECK(bobs->take() == texts{"blank"});
}

TEST_CASE_FIXTURE(with_hall,
                  "frames wait in order while the group has no leader") {
  read_error = errc::unavailable;
  send("1");
  send("2", std::nullopt, {ann});
  CHECK(out->take().empty());
  SUBCASE("one is elected") {
    read_error = errc::none;
    advance(limits::command_retry_max);
    CHECK(out->take() == texts{"1", "2"});
  }
  SUBCASE("none is") {
    advance(limits::command_retry_time);
    CHECK(has(out->take().at(0), "resync"));
  }
}

TEST_CASE_FIXTURE(with_hall,
                  "a connection that subscribes late gets the latest seq") {
  const user_id cat{"cat"};
  const auto cats = std::make_shared<fake_sink>();
  listed.clear();
  enter("cat", cats);
  members.push_back({cat});
  SUBCASE("the join event arrives") {
    send("added", std::nullopt, {cat}, true);
  }
  SUBCASE("the join event is lost with a broken link") {
    listed = {hall};
    tell(relay, resync_clients{});
    run();
  }
  CHECK(has(cats->take().at(1), R"("g:1":9)"));
  send("10");
  CHECK(cats->take() == texts{"10"});
}

TEST_CASE(
  "a membership check does not drop a user who has joined in the meantime") {
  group_roster roster;
  roster.add_candidate(ann);
  roster.add_candidate(bob);
  const auto asked = roster.begin_check();
  roster.add_candidate(ann);
  CHECK(roster.finish_check(asked, {}) == std::vector{bob});
  CHECK(roster.begin_check() == std::vector{ann});
}

} // namespace group_channels_test
