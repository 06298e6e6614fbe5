// Tests which clients receive the events published through Redis.
#include "apps/caucus-redis/hub.hpp"
#include "apps/caucus-redis/schema.hpp"
#include "tests/fixtures/actors/fake_sink.hpp"

#include <doctest/doctest.h>

namespace caucus::redis::hub_test {

namespace {

/// Ann and Bob share the room 1. Eve is alone.
struct fixture {
  hub here{{}};
  test::fake_sink ann, bob, eve;
  online_user& ann_here = enter("ann", ann, "1");
  online_user& bob_here = enter("bob", bob, "1");
  online_user& eve_here = enter("eve", eve, "2");

  online_user& enter(const char* name, test::fake_sink& client,
                     const char* room) {
    auto& online = here.enter(user_id{name});
    here.add_room(online, room);
    online.sockets.push_back(&client);
    online.status = presence_status::online;
    return online;
  }
};

constexpr const char* hello
  = R"({"room":"1","seq":4,"score":"1678901234.5","user":"bob","msg":"Hi"})";

} // namespace

TEST_CASE_FIXTURE(fixture, "a message reaches the members of its room") {
  here.take({topic_messages, hello});
  REQUIRE(ann.frames.size() == 1);
  CHECK(ann.frames == bob.frames);
  CHECK(ann.frames[0].find(R"("conv":"a:1","seq":4)") != std::string::npos);
  CHECK(eve.frames.empty());
}

TEST_CASE_FIXTURE(fixture, "a new room has its members at once") {
  here.take(
    {topic_room_add,
     R"({"room":"3","owner":"eve","created":"1","users":["eve","ann"]})"});
  CHECK(eve.frames.size() == 1);
  CHECK(ann.frames.size() == 1);
  CHECK(bob.frames.empty());
  CHECK(ann_here.rooms.contains("3"));
}

TEST_CASE_FIXTURE(fixture, "presence reaches those who share a room, once") {
  here.add_room(ann_here, "5");
  here.take(
    {topic_member_add,
     R"({"user":"zoe","status":"online","last_seen":"1","rooms":["1","5"]})"});
  CHECK(ann.frames.size() == 1);
  CHECK(bob.frames.size() == 1);
  CHECK(eve.frames.empty());
}

TEST_CASE_FIXTURE(fixture, "nobody sees that a user is invisible") {
  here.take(
    {topic_presence,
     R"({"user":"bob","status":"invisible","last_seen":"1","rooms":["1"]})"});
  CHECK(bob_here.status == presence_status::invisible);
  CHECK(ann.frames.at(0).find("offline") != std::string::npos);
}

TEST_CASE_FIXTURE(
  fixture,
  "a user who disconnects from another server stays online if connected here") {
  here.take(
    {topic_presence,
     R"({"user":"bob","status":"offline","last_seen":"1","rooms":["1"]})"});
  CHECK(bob_here.status == presence_status::online);
  CHECK(ann.frames.empty());
}

TEST_CASE_FIXTURE(fixture, "nobody sees their own typing") {
  here.take({topic_typing, R"({"room":"1","user":"ann","on":true})"});
  CHECK(ann.frames.empty());
  CHECK(bob.frames.size() == 1);
}

TEST_CASE_FIXTURE(fixture, "a user is forgotten after the last client left") {
  here.enter(bob_here.user); // a second client
  here.leave(bob_here, nullptr);
  here.take({topic_messages, hello});
  CHECK(bob.frames.size() == 1);
  here.leave(bob_here, &bob);
  here.take({topic_messages, hello});
  CHECK(bob.frames.size() == 1);
  CHECK(ann.frames.size() == 2);
}

TEST_CASE_FIXTURE(fixture, "reconnecting to Redis makes clients resync") {
  here.take({});
  CHECK(eve.frames.at(0).find("resync") != std::string::npos);
}

TEST_CASE_FIXTURE(fixture, "garbage is ignored") {
  for (const auto* topic :
       {topic_messages, topic_room_add, topic_presence, topic_typing, "other"})
    for (const auto* text : {"", "{", "[]", "{}", R"({"room":"1"})",
                             R"({"room":"1","seq":-1,"user":[]})"})
      here.take({topic, text});
  CHECK(ann.frames.empty());
}

} // namespace caucus::redis::hub_test
