// Reads small exports of Slack.
#include "cli/import/chat_export.hpp"

#include <doctest/doctest.h>

#include <stdexcept>

namespace slack_export_test {

using namespace caucus::cli;

namespace {

using file_map = std::map<std::string, std::string>;

file_source files(file_map all) {
  file_source result;
  for (const auto& [name, text] : all)
    result.names.push_back(name);
  result.read
    = [all = std::move(all)](const std::string& name) { return all.at(name); };
  return result;
}

const char* const users = R"([
  {"id":"U1","name":"ann","profile":{"real_name":"Ann","email":"ann@x.org"}},
  {"id":"U2","name":"Bob Jones","deleted":true},
  {"id":"no id"}, 7, {"id":7}])";

/// An export with one channel, which has these messages on one day.
file_map channel(const std::string& messages) {
  return {{"users.json", users},
          {"channels.json",
           R"([{"id":"C1","name":"tea","members":["U1","U2","U9"]}])"},
          {"tea/2017-12-01.json", messages}};
}

std::vector<old_post> read_all(chat_export& from, std::size_t room = 0) {
  std::vector<old_post> posts;
  from.read(room,
            [&posts](old_post post) { posts.push_back(std::move(post)); });
  return posts;
}

std::string text_of(const std::string& slack_text) {
  const auto from = open_slack(
    files(channel(R"([{"type":"message","user":"U1","ts":"1512085950.000216",)"
                  R"("text":")"
                  + slack_text + "\"}]")),
    id_source::name);
  const auto posts = read_all(*from);
  return posts.empty() ? "" : posts.front().text;
}

} // namespace

TEST_CASE("people and channels get ids that derive from Slack's") {
  const auto from = open_slack(files(channel("[]")), id_source::name);
  REQUIRE(from->people.size() == 2);
  CHECK(from->people[0].user == "ann");
  CHECK(from->people[0].name == "Ann");
  CHECK(from->people[1].user == "U2"); // the name cannot be an id
  CHECK(from->people[1].disabled);
  REQUIRE(from->rooms.size() == 1);
  CHECK(from->rooms[0].conv == "a:slack-C1");
  CHECK(from->rooms[0].title == "tea");
  CHECK(from->rooms[0].open);
  CHECK(from->rooms[0].members == std::vector<std::string>{"ann", "U2"});
  const auto by_email = open_slack(files(channel("[]")), id_source::email);
  CHECK(by_email->people[0].user == "ann@x.org");
}

TEST_CASE("a direct conversation needs two known people") {
  auto all = channel("[]");
  all["dms.json"] = R"([{"id":"D1","members":["U1","U2"]},
                        {"id":"D2","members":["U1","U9"]}])";
  all["D1/2017-12-01.json"]
    = R"([{"user":"U2","ts":"1512085950.000216","text":"hi"}])";
  const auto from = open_slack(files(all), id_source::name);
  REQUIRE(from->rooms.size() == 2);
  CHECK(from->rooms[1].conv == "d:U2:ann");
  CHECK(read_all(*from, 1).size() == 1);
  CHECK(from->left_out.size() == 1);
}

TEST_CASE("messages come in the order of time, and replies quote") {
  const auto from = open_slack(files(channel(R"([
    {"user":"U2","ts":"1512085960.000100","text":"me","thread_ts":"1512085950.000216"},
    {"user":"U1","ts":"1512085950.000216","text":"tea?\nnow","thread_ts":"1512085950.000216",
     "reactions":[{"name":"tea","users":["U2","U3"]}]},
    {"subtype":"channel_join","user":"U2","ts":"1512085940.000100","text":"joined"},
    {"bot_id":"B1","subtype":"bot_message","ts":"1512085970.000100","text":"",
     "attachments":[{"fallback":"news"}]},
    {"user":"U1","ts":"never","text":"lost"}, [], null])")),
                               id_source::name);
  const auto posts = read_all(*from);
  REQUIRE(posts.size() == 3);
  CHECK(posts[0].text == "tea?\nnow");
  CHECK(posts[0].ts == 1512085950000);
  CHECK(posts[0].cid == "slack-1512085950.000216");
  CHECK(posts[0].parent_cid.empty());
  CHECK(posts[1].from == "U2");
  CHECK(posts[1].parent_cid == posts[0].cid);
  CHECK(posts[2].from == "B1");
  CHECK(posts[2].text == "news");
  CHECK(from->left_out["reactions"] == 2);
  CHECK(from->left_out["notices, such as who joined"] == 1);
  CHECK(from->done == from->total);
}

TEST_CASE("Slack's markup becomes plain text") {
  CHECK(text_of("a &lt;b&gt; &amp;amp;") == "a <b> &amp;");
  CHECK(text_of("<@U1>, <@U9|eve>: <#C1|tea> <!here>")
        == "@ann, @eve: #tea @here");
  CHECK(text_of("<https://x.org|the page>") == "the page (https://x.org)");
  CHECK(text_of("<https://x.org> <mailto:a@x.org|a@x.org>")
        == "https://x.org a@x.org");
  CHECK(text_of("1 < 2 <") == "1 < 2 <");
}

TEST_CASE("another archive is refused") {
  CHECK_THROWS_AS((void)open_slack(files({{"a.txt", ""}}), id_source::name),
                  std::runtime_error);
  CHECK_THROWS_AS(
    (void)open_slack(files({{"users.json", "{"}}), id_source::name),
    std::runtime_error);
}

} // namespace slack_export_test
