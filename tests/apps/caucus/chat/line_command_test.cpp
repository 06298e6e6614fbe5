// Tests how the terminal client parses the user's input.
#include "apps/caucus/chat/line_command.hpp"

#include <doctest/doctest.h>

namespace line_command_test {

using namespace caucus::cli::chat;

using words = std::vector<std::string>;

TEST_CASE("text is sent, even if it begins with a slash") {
  CHECK(read_line("").action == verb::nothing);
  CHECK(read_line("   ").action == verb::nothing);
  CHECK(read_line("hello /you").action == verb::send);
  CHECK(read_line("  indented").text == "  indented");
  CHECK(read_line("//etc is a folder").action == verb::send);
  CHECK(read_line("//etc is a folder").text == "/etc is a folder");
}

TEST_CASE("commands are parsed with their arguments") {
  CHECK(read_line("/list").action == verb::list);
  CHECK(read_line("/list ").action == verb::list);
  CHECK(read_line("/open the club").text == "the club");
  CHECK(read_line("/history").number == 0);
  CHECK(read_line("/history 30").number == 30);
  CHECK(read_line("/edit 12 new  text").number == 12);
  CHECK(read_line("/edit #12 new  text").text == "new  text");
  CHECK(read_line("/delete 3").action == verb::erase);
  CHECK(read_line("/react 3 👍").text == "👍");
  CHECK(read_line("/unreact 3 👍").action == verb::unreact);
  CHECK(read_line("/pin #3").number == 3);
  CHECK(read_line("/pins").action == verb::pins);
  CHECK(read_line("/dm bob").words == words{"bob"});
  CHECK(read_line("/new group club ann bob").text == "club");
  CHECK(read_line("/new group \"the club\" ann bob").text == "the club");
  CHECK(read_line("/new group \"the club\" ann bob").words
        == words{"ann", "bob"});
  CHECK(read_line("/new group alone").words.empty());
  CHECK(read_line("/add ann  bob").words == words{"ann", "bob"});
  CHECK(read_line("/role ann admin").text == "admin");
  CHECK(read_line("/status away").text == "away");
  CHECK(read_line("/access open").text == "open");
  CHECK(read_line("/quit").action == verb::quit);
}

TEST_CASE("an invalid command shows its usage") {
  for (const auto* line : {"/",
                           "/nonsense",
                           "/edit",
                           "/edit x y",
                           "/edit 0 y",
                           "/edit 3",
                           "/delete",
                           "/delete 3 4",
                           "/history all",
                           "/dm",
                           "/dm a/b",
                           "/dm a b",
                           "/new",
                           "/new direct x",
                           "/new group",
                           "/new group x a/b",
                           "/add",
                           "/role ann",
                           "/role ann king",
                           "/status asleep",
                           "/access",
                           "/list x",
                           "/open",
                           "/quit now",
                           "/react 99999999999999999999999 x"}) {
    const auto read = read_line(line);
    CHECK_MESSAGE(read.action == verb::wrong, line);
    CHECK_MESSAGE(!read.text.empty(), line);
  }
  CHECK(read_line("/role ann king").text
        == "usage: /role USER owner|admin|member");
}

TEST_CASE("help lists every command") {
  std::string help;
  for (const auto& line : help_lines())
    help += line + '\n';
  for (const auto* name :
       {"/list", "/open", "/history", "/who", "/edit", "/delete", "/react",
        "/dm", "/new", "/status", "/quit"})
    CHECK_MESSAGE(help.find(name) != std::string::npos, name);
}

} // namespace line_command_test
