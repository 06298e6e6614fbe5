// Tests how the load generator reads the JSON in a node's WebSocket frames.
#include "apps/caucus/load/frames.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace frame_reader_test {

using namespace caucus::cli;
using kind = frame_item::kind;

namespace {

std::vector<frame_item> all_of(std::string_view frame) {
  std::vector<frame_item> items;
  for (frame_item item; take_item(frame, item);)
    items.push_back(item);
  return items;
}

} // namespace

TEST_CASE("a reply is recognised by `rid` and `ok`") {
  auto items = all_of(R"({"re":1000007,"ok":{"seq":4,"id":"99"}})");
  REQUIRE(items.size() == 1);
  CHECK(items[0].type == kind::reply);
  CHECK(items[0].rid == 1'000'007);
  CHECK(number_after(items[0].text, R"("seq")") == 4);
  CHECK(string_after(items[0].text, R"("id")") == "99");
}

TEST_CASE("a failure has its error code") {
  auto items = all_of(R"({"re":3,"err":{"code":"conflict","retry":false}})");
  REQUIRE(items.size() == 1);
  CHECK(items[0].type == kind::failure);
  CHECK(string_after(items[0].text, R"("code")") == "conflict");
}

TEST_CASE("an array frame is split into its objects, in order") {
  auto items = all_of(
    R"([{"ev":"message","body":{"n":1}},{"re":2,"ok":{}},{"ev":"heads"}])");
  REQUIRE(items.size() == 3);
  CHECK(items[0].type == kind::message);
  CHECK(number_after(items[0].text, R"("n")") == 1);
  CHECK(items[1].type == kind::reply);
  CHECK(items[2].type == kind::heads);
}

TEST_CASE("keys inside a body are ignored") {
  auto items = all_of(
    R"({"ev":"typing","body":{"ev":"message","re":1,"ok":{"a":[{}]}}})");
  REQUIRE(items.size() == 1);
  CHECK(items[0].type == kind::other);
  CHECK(items[0].rid == 0);
}

TEST_CASE("quotes, brackets and escapes in strings are skipped") {
  auto items = all_of(R"([{"ev":"message","x":"}],\"\\","n":5},{"ev":"a"}])");
  REQUIRE(items.size() == 2);
  CHECK(items[0].type == kind::message);
  CHECK(number_after(items[0].text, R"("n")") == 5);
}

TEST_CASE("an edited message does not count as a message") {
  auto items = all_of(R"({"ev":"message.edited"})");
  REQUIRE(items.size() == 1);
  CHECK(items[0].type == kind::other);
}

TEST_CASE("an empty array has no objects") {
  CHECK(all_of("[]").empty());
}

TEST_CASE("anything but a complete object ends the frame") {
  for (std::string_view text :
       {"", "7", "nonsense", "{", R"({"a")", R"({"a":)", R"({"a":"b)", "[1]",
        R"({"a":1,)", R"(x{"a":1})"})
    CHECK_MESSAGE(all_of(text).empty(), std::string{text});
}

TEST_CASE("a frame can be cut at any byte without a crash") {
  std::string frame
    = R"([{"ev":"message","b":{"n":[1,"\"x"]}},{"re":2,"ok":{}}])";
  for (std::size_t size = 0; size < frame.size(); ++size) {
    // A buffer of exactly this size lets the sanitizer notice a read past its
    // end.
    std::vector<char> part(frame.begin(),
                           frame.begin() + static_cast<std::ptrdiff_t>(size));
    CHECK(all_of({part.data(), part.size()}).size() <= 2);
  }
}

} // namespace frame_reader_test
