// Imports arbitrary bytes in three ways: as a Mattermost export, as the files
// of a Slack export separated by form feeds, and as a Redis database in which
// every key holds the input's lines. The node must accept each command, and the
// import's counts must add up.
#include "apps/caucus/export/caucus_import.hpp"
#include "tests/fixtures/cli/fake_import_node.hpp"
#include "tests/fuzz/target.hpp"

#include <sstream>

namespace caucus::import_fuzz {

using namespace cli;

template <class Open>
void import_twice(Open open) {
  try {
    test::fake_import_node node;
    const auto first = node.run(*open());
    const auto again = node.run(*open());
    if (!first.users.adds_up() || !first.rooms.adds_up()
        || !first.messages.adds_up() || !again.messages.adds_up()
        || again.messages.added > 0 || first.to_text().empty())
      std::abort();
    // Not a bug: the importer rejects an invalid export by throwing.
  } catch (const std::runtime_error&) {
  }
}

file_source split_files(const std::string& text) {
  std::map<std::string, std::string> files;
  std::istringstream in{text};
  for (const auto* name :
       {"users.json", "channels.json", "groups.json", "dms.json",
        "general/2017-12-01.json", "general/2017-12-02.json"})
    std::getline(in, files[name], '\f');
  return test::files_of(std::move(files));
}

/// Simulates Redis. The input's first line is the value of every hash field,
/// the second is the only member of every set, and the other lines are
/// messages.
redis_response respond_as_redis(const std::string& text,
                                const std::vector<std::string>& command) {
  constexpr std::size_t messages_max = 100; // less than a page
  std::istringstream in{text};
  std::string field, member;
  std::getline(in, field);
  std::getline(in, member);
  const auto& op = command.front();
  redis_response response{field};
  if (op == "SCAN" || op == "SSCAN") {
    const auto pattern = op == "SCAN" ? command[3] : "";
    response.list = {{"0"}, {}};
    response.list[1].list.push_back(
      {pattern.substr(0, pattern.find('*')) + member});
  }
  if (op == "ZRANGEBYSCORE")
    for (std::string line;
         response.list.size() < messages_max && std::getline(in, line);)
      response.list.insert(response.list.end(), {{line}, {"1700000000"}});
  return response;
}

/// Imports the bytes as a Caucus export. Only a real node validates the fields,
/// so here each command only has to be valid JSON.
void import_as_own(const std::string& text) {
  std::map<std::string, std::string> files{
    {"export.json", R"({"format":"caucus","version":1})"}};
  std::istringstream in{text};
  for (const auto* name : {"users.jsonl", "conversations.jsonl", "m"})
    std::getline(in, files[name], '\f');
  const node_api node{[](const std::string& commands) {
                        json_flaws flaws;
                        if (!validate_json(commands, 100, flaws))
                          std::abort();
                        return "[{}]";
                      },
                      [](const upload_details&, std::istream&) { return "1"; }};
  const auto open = [&](const std::string& path) {
    return std::make_unique<std::istringstream>(files[path]);
  };
  try {
    const auto summary = import_caucus_export({open}, {}, node);
    if (!summary.users.adds_up() || !summary.rooms.adds_up()
        || !summary.messages.adds_up())
      std::abort();
    // Not a bug: the importer rejects an invalid export by throwing.
  } catch (const std::runtime_error&) {
  }
}

FUZZ_TARGET(import, input) {
  const std::string text{input};
  import_twice([&] {
    return open_slack(split_files(text), {.source = id_source::email});
  });
  std::istringstream file;
  import_twice([&] {
    file = std::istringstream{text};
    return open_mattermost(file, {});
  });
  import_twice([&] {
    return open_redis(
      [&](const auto& command) { return respond_as_redis(text, command); }, {},
      {});
  });
  import_as_own(text);
}

} // namespace caucus::import_fuzz
