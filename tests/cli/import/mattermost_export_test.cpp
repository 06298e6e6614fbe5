// Reads small exports of Mattermost.
#include "cli/import/chat_export.hpp"

#include <doctest/doctest.h>

#include <sstream>
#include <stdexcept>

namespace mattermost_export_test {

using namespace caucus::cli;

namespace {

using names = std::vector<std::string>;

const char* const people = R"({"type":"version","version":1}
{"type":"channel","channel":{"team":"home","name":"tea","display_name":"Tea","type":"O"}}
{"type":"user","user":{"username":"ann","email":"ann@x.org","first_name":"Ann","last_name":"Lee","teams":[{"name":"home","channels":[{"name":"tea"}]}]}}
{"type":"user","user":{"username":"bob","delete_at":5}}
)";

struct opened {
  explicit opened(const std::string& more, id_source ids = id_source::name)
    : file{people + more}, from{open_mattermost(file, ids)} {}

  std::vector<old_post> read(std::size_t room) {
    std::vector<old_post> posts;
    from->read(room,
               [&posts](old_post post) { posts.push_back(std::move(post)); });
    return posts;
  }

  std::istringstream file;
  std::unique_ptr<chat_export> from;
};

} // namespace

TEST_CASE("people are members of their channels") {
  opened file{""};
  REQUIRE(file.from->people.size() == 2);
  CHECK(file.from->people[0].user == "ann");
  CHECK(file.from->people[0].name == "Ann Lee");
  CHECK_FALSE(file.from->people[0].disabled);
  CHECK(file.from->people[1].disabled);
  REQUIRE(file.from->rooms.size() == 1);
  CHECK(file.from->rooms[0].conv == "a:mm-home:tea");
  CHECK(file.from->rooms[0].title == "Tea");
  CHECK(file.from->rooms[0].members == names{"ann"});
}

TEST_CASE("posts and replies are sorted by time") {
  opened file{
    R"({"type":"post","post":{"team":"home","channel":"tea","user":"bob","message":"two","create_at":2000}}
{"type":"post","post":{"team":"home","channel":"tea","user":"ann","message":"one, @bob.","create_at":1000,"replies":[{"user":"bob","message":"three","create_at":3000}]}}
not JSON)"};
  const auto posts = file.read(0);
  REQUIRE(posts.size() == 3);
  CHECK(posts[0].text == "one, @bob.");
  CHECK(posts[0].mentions == names{"bob"});
  CHECK(posts[1].text == "two");
  CHECK(posts[2].text == "three");
  CHECK(posts[2].parent_cid == posts[0].cid);
  CHECK(posts[2].parent_text == "one, @bob.");
  CHECK(posts[0].cid != posts[1].cid);
  CHECK(file.read(0).front().cid == posts[0].cid); // the same each time
  CHECK(file.from->left_out["lines that cannot be read"] == 1);
}

TEST_CASE("two people have a direct conversation, three a group") {
  opened file{
    R"({"type":"direct_channel","direct_channel":{"members":["bob","ann"]}}
{"type":"direct_post","direct_post":{"channel_members":["ann","bob"],"user":"ann","message":"hi","create_at":1000}}
{"type":"direct_channel","direct_channel":{"participants":[{"username":"eve"},{"username":"ann"},{"username":"bob"}]}})",
    id_source::email};
  REQUIRE(file.from->rooms.size() == 3);
  CHECK(file.from->rooms[1].conv == "d:ann@x.org:bob");
  CHECK(file.read(1).size() == 1);
  CHECK(file.from->rooms[2].conv.starts_with("a:mm-group-"));
  CHECK(file.from->rooms[2].members == names{"ann@x.org", "bob", "eve"});
}

TEST_CASE("another file is refused") {
  for (const auto* text : {"", "\n", "{}", "[1]", "PK"}) {
    std::istringstream file{text};
    CHECK_THROWS_AS((void)open_mattermost(file, id_source::name),
                    std::runtime_error);
  }
}

} // namespace mattermost_export_test
