// Imports small exports of Slack into a fake node.
#include "tests/fixtures/cli/fake_import_node.hpp"

#include <doctest/doctest.h>

namespace slack_export_test {

using namespace caucus;
using namespace caucus::cli;

namespace {

using texts = std::vector<std::string>;

const std::string hello = R"([{"user":"U1","ts":"1.000001","text":"hello"}])";

struct with_export : test::fake_import_node {
  import_summary import_files(id_source ids = id_source::name) {
    return run(*open_slack(test::files_of(files), {.source = ids}));
  }

  std::map<std::string, std::string> files{
    {"users.json", R"([
      {"id":"U1","name":"ann","profile":{"real_name":"Ann","email":"ann@x.org"}},
      {"id":"U2","name":"Bob Jones","deleted":true}, 7, {"id":7}])"},
    {"channels.json", R"([{"id":"C1","name":"tea","members":["U1","U2"]}])"}};
  std::string& day = files["tea/2017-12-01.json"] = "[]";
};

} // namespace

TEST_CASE_FIXTURE(with_export,
                  "user and channel ids are derived from Slack's") {
  const auto summary = import_files(id_source::email);
  CHECK(summary.users.found == 4);
  CHECK(summary.users.left_out == reason_counts{{"users without an id", 2}});
  CHECK(users.at("ann@x.org").name == "Ann");
  CHECK(users.at("ann@x.org").origin == "slack:U1");
  // The user keeps the Slack id U2, because no valid user id can be derived.
  CHECK(users.at("U2").disabled);
  CHECK(conversations.at("a:slack-C1").title == "tea");
}

TEST_CASE_FIXTURE(with_export,
                  "messages are read in time order, with their metadata") {
  day = R"([
    {"user":"U2","ts":"1512085950.000300","text":"me","thread_ts":"1512085950.000216"},
    {"user":"U1","ts":"1512085950.000216","text":"tea?\nnow","thread_ts":"1512085950.000216",
     "pinned_to":["C1"],"reactions":[{"name":"tea","users":["U2","U99"]}]},
    {"subtype":"channel_join","user":"U2","ts":"1512085940.000100","text":"joined"},
    {"bot_id":"B1","subtype":"bot_message","ts":"1512085970.000100","text":"news"},
    {"subtype":"file_comment","comment":{"user":"U1"},"ts":"1512085980","text":"nice"},
    {"user":"U1","ts":"never","text":"lost"}, [], null])";
  auto summary = import_files();
  CHECK(history("a:slack-C1")
        == texts{"ann: tea?\nnow", "U2: me", "B1~bot: news", "ann: nice"});
  CHECK(conversations.at("a:slack-C1").messages[0].cid
        == "slack-1512085950.000216");
  const auto& messages = conversations.at("a:slack-C1").messages;
  CHECK(messages[0].is_pinned);
  CHECK(messages[0].reactions
        == "[{\"reaction\":\"\U0001F375\",\"users\":[\"U2\"]}]");
  CHECK(messages[1].reply_to == 1);
  CHECK(summary.extras_left_out["reactions from unknown users"] == 1);
  CHECK(summary.messages.found == 8);
  CHECK(summary.messages.left_out
        == reason_counts{{reasons::notice, 1},
                         {"messages without a timestamp", 3}});
}

TEST_CASE_FIXTURE(with_export, "an external user cannot take a member's name") {
  day
    = R"([{"user":"U9","ts":"1.0","text":"hi","user_profile":{"name":"ann"}}])";
  import_files();
  CHECK(history("a:slack-C1") == texts{derive_id("ann", "U9") + ": hi"});
}

TEST_CASE_FIXTURE(with_export,
                  "a link does not reveal a private channel's name") {
  files["groups.json"] = R"([{"id":"G1","name":"layoffs"}])";
  day = R"([{"user":"U1","ts":"1.0","text":"<#G1|>"}])";
  import_files();
  CHECK(history("a:slack-C1") == texts{"ann: #G1"});
}

TEST_CASE_FIXTURE(with_export,
                  "messages whose readers are unknown are counted") {
  SUBCASE("no list has their folder") {
    files["D7/2017-12-01.json"] = hello;
  }
  SUBCASE("a private and a public channel claim it") {
    files["groups.json"] = R"([{"id":"G1","name":"tea"}])";
    day = hello;
  }
  files["__MACOSX/tea/._2017-12-01.json"] = "not JSON";
  const auto summary = import_files();
  CHECK(summary.unreadable.count == 1);
  CHECK(summary.messages.left_out
        == reason_counts{{"no member list in the source", 1}});
  CHECK(history("a:slack-C1").empty());
}

TEST_CASE_FIXTURE(with_export,
                  "a channel shared by two workspaces is imported once") {
  day = hello;
  files["south/channels.json"] = files["channels.json"];
  files["south/tea/2017-12-01.json"] = hello;
  CHECK(import_files().messages.found == 2);
  CHECK(history("a:slack-C1") == texts{"ann: hello"});
}

TEST_CASE_FIXTURE(with_export,
                  "a day file with too deeply nested JSON is reported") {
  day = std::string(200'000, '[') + std::string(200'000, ']');
  CHECK(import_files().unreadable.lines
        == texts{"tea/2017-12-01.json cannot be read: nested too deeply"});
}

TEST_CASE_FIXTURE(with_export, "a huge message is counted") {
  day = R"([{"user":"U1","ts":"1.0","text":")" + std::string(1 << 20, 'x')
        + "\"}]";
  CHECK(import_files().messages.left_out
        == reason_counts{{reasons::too_large, 1}});
}

TEST_CASE_FIXTURE(with_export,
                  "the import does not start without the export's list files") {
  files["dms.json"] = "{";
  CHECK_THROWS_WITH(import_files(), "dms.json cannot be read: invalid JSON");
  files = {{"a.txt", ""}};
  CHECK_THROWS_WITH(import_files(),
                    "this is not a Slack export: it has no users.json");
}

TEST_CASE_FIXTURE(with_export, "a folder's name may be in decomposed Unicode") {
  files["groups.json"] = R"([{"id":"G1","name":"b\u00fcro"},
                             {"id":"G2","name":"\u30ab\u3099"}])";
  files["bu\u0308ro/2017-12-01.json"] = files["\u30ac/2017-12-01.json"] = hello;
  import_files();
  CHECK(history("a:slack-G1") == texts{"ann: hello"});
  CHECK(history("a:slack-G2") == texts{"ann: hello"});
}

} // namespace slack_export_test
