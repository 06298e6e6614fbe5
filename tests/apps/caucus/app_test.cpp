// Tests apps/caucus/app.hpp: flags and exit codes.
#include "tests/fixtures/captured_cli.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace app_test {

using caucus::test::caught;

TEST_CASE("a missing subcommand or an invalid option exits with 2") {
  caught program;
  CHECK(program.run({}) == 2);
  CHECK(program.run({"load", "--no-such-flag"}) == 2);
  CHECK(program.run({"load", "--scenario", "no-such"}) == 2);
  CHECK(program.run({"load", "--seconds", "0"}) == 2);
  CHECK(program.run({"probe"}) == 2);
  CHECK(program.run({"admin"}) == 2);
  CHECK(program.run({"admin", "drain", "--token", "t"}) == 2);
  CHECK(program.run({"admin", "drain", "1024", "--token", "t"}) == 2);
  CHECK(program.run({"admin", "token", "--minutes", "0"}) == 2);
  CHECK(program.run({"admin", "backup", "--token", "t", "--dir", "here"}) == 2);
  CHECK(program.run({"admin", "restore", "--from", "x"}) == 2);
  CHECK(program.run({"admin", "key"}) == 2);
  CHECK(program.run({"import"}) == 2);
  CHECK(program.run({"import", "slack"}) == 2);
  CHECK(program.run({"import", "slack", "x.zip", "--key", ""}) == 2);
  CHECK(program.run({"import", "slack", "x.zip", "--key", "k", "--users", "x"})
        == 2);
  CHECK(program.run({"chat"}) == 2);
  CHECK(program.run({"chat", "--user", "a/b"}) == 2);
  CHECK(program.run({"chat", "--user", "ann", "--url", "node:80"}) == 2);
  CHECK(program.run({"chat", "--token-file", "x", "--register"}) == 2);
}

TEST_CASE("an error message says what is allowed") {
  const std::pair<std::vector<std::string>, std::string_view> table[]{
    {{}, "caucus: a command is missing; the commands are chat, load"},
    {{"admin", "staus"},
     "caucus admin: unknown command staus; did you mean status?"},
    {{"admin", "xyz"}, "unknown command xyz; the commands are token"},
    {{"load", "--connections", "many"}, "--connections: Value many not in"},
    {{"load", "--rate", "fast"}, "--rate: Value fast not in range"},
  };
  for (const auto& [flags, words] : table) {
    caught program;
    CHECK(program.run(flags) == 2);
    CHECK_MESSAGE(program.text().find(words) != std::string::npos,
                  program.text());
  }
}

TEST_CASE("a remote target is refused with exit code 2 and a reason") {
  caught program;
  CHECK(program.run({"load", "--url", "ws://10.0.0.1:8080"}) == 2);
  CHECK(program.text().find("--allow-remote") != std::string::npos);
  program.forget();
  CHECK(program.run({"chat", "--user", "ann", "--url", "http://10.0.0.1"})
        == 2);
  CHECK(program.text().find("--allow-remote") != std::string::npos);
}

TEST_CASE("help exits with 0") {
  caught program;
  CHECK(program.run({"--help"}) == 0);
  CHECK(program.run({"load", "--help"}) == 0);
  CHECK(program.text().find("--connections") != std::string::npos);
  // The default scenario is shown by name, not as a number.
  CHECK(program.text().find(" send)") != std::string::npos);
  CHECK(program.text().find("groups|history") != std::string::npos);
}

TEST_CASE("chat without its token exits with 1") {
  caught program;
  const std::string no_file = "/no/such/token";
  CHECK(program.run({"chat", "--plain", "--token-file", no_file}) == 1);
  CHECK(program.text().find(no_file) != std::string::npos);
}

TEST_CASE("a probe of a missing folder exits with 1") {
  caught program;
  CHECK(program.run({"probe", "disk", "--dir", "/no/such/folder"}) == 1);
}

} // namespace app_test
