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

TEST_CASE_FIXTURE(with_export, "paths may have backslashes") {
  day = R"([{"user":"U1","ts":"1.0","files":[{"id":"F1","name":"cat"}]}])";
  files["__uploads/F1/cat"] = "meow";
  for (auto [name, content] : std::exchange(files, {})) {
    auto path = "export/" + name;
    std::ranges::replace(path, '/', '\\');
    files[path] = "\xEF\xBB\xBF" + content;
  }
  files["export\\tea\\"] = "";
  CHECK(import_files().unread_files.count == 0);
  CHECK(conversations.at("a:slack-C1").messages.at(0).files == 1);
}

TEST_CASE("every file of an archive is imported, or named") {
  enum outcome { imported, skipped, failed };
  const std::map<std::string, outcome> cases{
    {"tea/2017-12-02.json", imported},
    {"tea/all.json", imported},
    {"FC:F01:Plans/2017-12-02.json", skipped},
    {"FC:F01:Plans 1/2/2017-12-02.json", skipped},
    {"FC_F01_Plans/2017-12-02.json", skipped},
    {"file_conversations.json", skipped},
    {"canvases.json", skipped},
    {"integration_logs.json", skipped},
    {"tea/canvas_in_the_conversation.json", skipped},
    {"__MACOSX/tea/._2017-12-02.json", skipped},
    {"__uploads/F1/.DS_Store", skipped},
    {"tea/2017-12-02.JSON", failed},
    {"tea/2017-12-02.json.gz", failed},
    {"tea/2017-12-02.txt", failed},
    {"coffee/all.json", failed},
    {"Groups.json", failed},
    {"threads.json", failed},
    {".hidden", failed},
    {"part2.zip", failed},
    {"__uploads/F1/cat.png", failed},
    {"__uploads/cat.png", failed}};
  for (const auto& one : cases) {
    CAPTURE(one.first);
    with_export node;
    node.files["users.json"] = R"([{"id":"U1"},{"id":"U2"}])";
    node.files[one.first] = hello;
    const auto summary = node.import_files();
    const auto text = summary.to_text();
    CHECK(summary.messages.added == (one.second == imported ? 1 : 0));
    CHECK(summary.is_complete() == (one.second != failed));
    CHECK((text.find("  " + one.first + '\n') == text.npos)
          == (one.second == imported));
  }
}

TEST_CASE_FIXTURE(with_export, "downloads for skipped records are named") {
  files["FC:F9:Plans/2017-12-01.json"] = R"([{"files":[{"id":"F1"}]}])";
  day = R"([{"subtype":"message_changed","original":{"files":[{"id":"F2"}]}}])";
  files["__uploads/F1/file"] = files["__uploads/F2/file"] = "x";
  auto summary = import_files();
  CHECK(summary.unread_files.count == 0);
  CHECK(summary.skipped_files[reasons::unused_files].count == 2);
}

TEST_CASE_FIXTURE(with_export, "a missing download stops its conversation") {
  day = R"([
    {"user":"U1","ts":"1.0","files":[{"id":"F1","name":"doc","is_external":true},
                                     {"id":"F2","mode":"tombstone"}]},
    {"user":"U1","ts":"2.0","files":[{"id":"F3","name":"cat"}]},
    {"user":"U1","ts":"3.0","text":"later"}])";
  CHECK(import_files().messages.left_out
        == reason_counts{{reasons::after_missing_file, 2}});
  SUBCASE("until the archive has the file") {
    files["__uploads/F3/file"] = "meow";
  }
  SUBCASE("unless a flag accepts that") {
    rules.skips_missing_files = true;
  }
  const auto summary = import_files();
  CHECK(summary.unreadable.count == 0);
  CHECK(summary.messages.added == 2);
  CHECK(conversations.at("a:slack-C1").messages.at(1).files
        == files.count("__uploads/F3/file"));
}

} // namespace slack_export_test
