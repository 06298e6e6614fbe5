// Tests how WebSocket frames are decoded into commands.
#include "model/limits.hpp"
#include "support/encoding/cbor.hpp"
#include "tests/net/protocol/decoded.hpp"

#include <doctest/doctest.h>

#include <random>
#include <string>
#include <utility>

namespace caucus::test {
std::uint64_t seed();
}

namespace caucus::net::frame_decode_test {

using test::good;
using test::rejected;

namespace {

std::string repeated(std::string_view item, std::size_t count) {
  std::string result;
  for (std::size_t i = 0; i < count; ++i)
    result.append(i == 0 ? "" : ",").append(item);
  return result;
}

} // namespace

TEST_CASE("hello has a token, a device and an agent") {
  auto op = good<frame::hello>(
    R"({"op":"hello","rid":1,"token":"t.o","device":"d","agent":"a/1"})");
  CHECK(op.token == "t.o");
  CHECK(op.device == "d");
  CHECK(op.agent == "a/1");
}

TEST_CASE("if `since` names a conversation twice, the last seq counts") {
  auto op
    = good<frame::sync>(R"({"op":"sync","since":{"g:1":5,"g:1":9,"g:1":7}})");
  CHECK(op.since == frame::since_list{{conv_id{"g:1"}, message_seq{7}}});
}

TEST_CASE("a body keeps the client's exact bytes") {
  const std::string body = R"({ "t" : "\u00e9\"}", "n":[1.50, {"b" :{}}] })";
  auto op = good<frame::msg_send>(
    R"({"body":)" + body
    + R"(,"op":"msg.send","conv":"d:a:b","cid":"c1","mentions":["a","b"]})");
  CHECK(op.body == body);
  CHECK(op.conv.value() == "d:a:b");
  CHECK(op.cid == "c1");
  CHECK(op.mentions == std::vector{user_id{"a"}, user_id{"b"}});
}

TEST_CASE("a history page has one direction and a maximum size") {
  auto op = good<frame::msg_history>(
    R"({"op":"msg.history","conv":"g:1","before":9,"limit":100000})");
  CHECK(op.before == message_seq{9});
  CHECK_FALSE(op.after);
  CHECK(op.limit == limits::history_page_max);
  CHECK(good<frame::msg_history>(R"({"op":"msg.history","conv":"g:1"})").limit
        == 0);
  CHECK(
    rejected(R"({"op":"msg.history","conv":"g:1","before":9,"after":1})").code
    == errc::bad_request);
}

TEST_CASE("a history request can ask for the newest data") {
  auto op = good<frame::msg_history>(
    R"({"op":"msg.history","conv":"g:1","seen":7,"linearizable":true})");
  CHECK(op.seen == message_seq{7});
  CHECK(op.linearizable);
  op = good<frame::msg_history>(R"({"op":"msg.history","conv":"g:1"})");
  CHECK_FALSE(op.seen);
  CHECK_FALSE(op.linearizable);
  CHECK(rejected(R"({"op":"msg.history","conv":"g:1","seen":-1})").code
        == errc::bad_request);
  CHECK(rejected(R"({"op":"msg.history","conv":"g:1","linearizable":1})").code
        == errc::bad_request);
}

TEST_CASE("the small commands are decoded") {
  CHECK(good<frame::mark_read>(R"({"op":"mark.read","conv":"g:1","seq":3})").seq
        == message_seq{3});
  CHECK(good<frame::mark_delivered>(
          R"({"op":"mark.delivered","conv":"g:1","seq":3})")
          .seq
        == message_seq{3});
  CHECK(
    good<frame::typing_set>(R"({"op":"typing","conv":"g:1","on":true})").on);
  auto group = good<frame::conv_create>(
    R"({"op":"conv.create","kind":"group","members":["bob"],)"
    R"("title":"T\u00e9"})");
  CHECK(group.kind == conv_kind::group);
  CHECK(group.title == "T\xC3\xA9");
  CHECK(group.members == std::vector{user_id{"bob"}});
  CHECK(good<frame::conv_create>(
          R"({"op":"conv.create","kind":"direct","members":["bob"]})")
          .kind
        == conv_kind::direct);
  CHECK(good<frame::conv_list>(R"({"op":"conv.list","after":"g:1","limit":5})")
          .limit
        == 5);
  CHECK(good<frame::conv_members>(
          R"({"op":"conv.members","conv":"g:1","after":"bob"})")
          .after
        == "bob");
  CHECK(
    good<frame::presence_set>(R"({"op":"presence.set","status":"invisible"})")
      .status
    == presence_status::invisible);
  CHECK(good<frame::sync>(R"({"op":"sync"})").since.empty());
  CHECK(good<frame::sync>(R"({"op":"sync"})").after.empty());
}

TEST_CASE("sync can continue after a conversation") {
  CHECK(good<frame::sync>(R"({"op":"sync","after":"g:7"})").after == "g:7");
  CHECK(rejected(R"({"op":"sync","after":7})").code == errc::bad_request);
  const std::string long_one(limits::conv_bytes_max + 1, 'c');
  CHECK(rejected(R"({"op":"sync","after":")" + long_one + "\"}").code
        == errc::bad_request);
}

TEST_CASE("a read ignores unknown fields, also between known ones") {
  auto op = good<frame::conv_list>(
    R"({"x":{"limit":1},"op":"conv.list","y":[1],"limit":2,"z":1})");
  CHECK(op.limit == 2);
}

TEST_CASE("a command that changes something refuses unknown fields") {
  const std::string send
    = R"({"op":"msg.send","conv":"g:1","cid":"a","body":{})";
  good<frame::msg_send>(send + R"(,"cid":"b","thread":null})");
  for (const auto& text :
       {send + R"(,"thread":3})", send + R"(,"\ud800":3})",
        std::string{
          R"({"op":"msg.import","conv":"a:1","messages":[)"
          R"({"from":"ann","cid":"a","body":{},"ts":1,"thread":3}]})"}}) {
    const auto got = decode_frame(text);
    CHECK(std::get<frame::bad_command>(got.at(0)).text.ends_with(
      "is not a known field"));
  }
}

TEST_CASE("keys may contain escapes") {
  CHECK(
    good<frame::typing_set>(R"({"\u006fp":"typing","conv":"g:1","on":true})")
      .on);
}

TEST_CASE("an array frame can contain valid and invalid commands") {
  auto in = decode_frame(
    R"([{"op":"sync","rid":1},7,{"op":"nope","rid":3},{"rid":4}])");
  REQUIRE(in.size() == 4);
  CHECK(std::get<frame::command>(in[0]).rid == 1U);
  CHECK(std::get<frame::bad_command>(in[1]).code == errc::bad_request);
  CHECK(std::get<frame::bad_command>(in[2]).code == errc::unknown_op);
  CHECK(std::get<frame::bad_command>(in[2]).rid == 3U);
  CHECK(std::get<frame::bad_command>(in[3]).rid == 4U);
}

TEST_CASE("commands beyond the limit of a frame are refused one by one") {
  const auto max = repeated(R"({"op":"sync"})", limits::frame_commands_max);
  CHECK(decode_frame("[" + max + "]").size() == limits::frame_commands_max);
  auto in
    = decode_frame("[" + max + R"(,{"op":"sync","rid":8},{},7,{"rid":9}])");
  REQUIRE(in.size() == limits::frame_commands_max + 3);
  CHECK(
    std::holds_alternative<frame::command>(in[limits::frame_commands_max - 1]));
  const std::optional<std::uint64_t> rids[]{8, std::nullopt, 9};
  for (std::size_t i = 0; i < 3; ++i) {
    const auto& one
      = std::get<frame::bad_command>(in[limits::frame_commands_max + i]);
    CHECK(one.code == errc::bad_request);
    CHECK(one.rid == rids[i]);
    CHECK_FALSE(one.whole_frame);
  }
}

TEST_CASE("a command in an array may nest as deeply as a single one") {
  const auto nested = [](std::size_t levels) {
    return R"({"op":"sync","rid":5,"x":)" + std::string(levels, '[')
           + std::string(levels, ']') + "}";
  };
  const auto max = limits::json_depth_max - 1;
  good<frame::sync>(nested(max));
  good<frame::sync>("[" + nested(max) + "]");
  CHECK(rejected(nested(max + 1)).rid == 5U);
  CHECK(rejected(" [" + nested(max + 1) + "]").rid == 5U);
}

TEST_CASE("text that is not JSON is one invalid command without rid") {
  for (const auto* text :
       {"", "{", "hello", "[", "\xFF", "[]", R"({"op":"sync","rid":1}x)"}) {
    auto rejection = rejected(text);
    CHECK(rejection.code == errc::bad_request);
    CHECK_FALSE(rejection.rid);
    CHECK_FALSE(rejection.text.empty());
    CHECK(rejection.whole_frame == (std::string_view{text} != "[]"));
  }
}

TEST_CASE("half a surrogate pair becomes U+FFFD in texts and is refused in "
          "identifiers") {
  CHECK(good<frame::msg_react>(
          R"({"op":"msg.react","conv":"g:1","seq":1,"reaction":"\ud83d"})")
          .text
        == "\xEF\xBF\xBD");
  CHECK(good<frame::conv_update>(
          R"({"op":"conv.update","conv":"g:1","title":"a\udc00"})")
          .title
        == "a\xEF\xBF\xBD");
  CHECK(
    good<frame::hello>(R"({"op":"hello","token":"t","agent":"\ud83d"})").agent
    == "\xEF\xBF\xBD");
  for (const auto* text : {
         R"({"rid":5,"op":"hello","token":"t","device":"\ud83d"})",
         R"({"rid":5,"op":"sync","since":{"g:\ud83d":1}})",
         R"({"rid":5,"op":"sync","after":"\ud83d"})",
         R"({"rid":5,"op":"msg.react","conv":"g:1","seq":1,"reaction":"x",
             "cid":"\ud83d"})",
         R"({"rid":5,"op":"msg.send","conv":"g:\ud83d","cid":"c","body":{}})",
         R"({"rid":5,"op":"msg.send","conv":"g:1","cid":"c","body":{},
             "mentions":["\ud83d"]})",
         R"({"rid":5,"op":"\ud83d"})",
       })
    CHECK_MESSAGE(rejected(text).rid == 5U, text);
}

TEST_CASE("the size of a body is checked after invalid bytes were replaced") {
  // Each invalid UTF-8 byte becomes U+FFFD, which takes three bytes.
  const auto send = [](std::size_t broken) {
    return R"({"op":"msg.send","conv":"g:1","cid":"c","body":{"t":")"
           + std::string(broken, '\xFF') + "\"}}";
  };
  CHECK(good<frame::msg_send>(send(5000)).body.size() == 15008);
  CHECK(rejected(send(6000)).code == errc::too_large);
}

TEST_CASE("an invalid field is a bad request with the command's rid") {
  for (const auto* text : {
         R"({"rid":5,"op":7})",
         R"({"rid":5,"op":"hello"})",
         R"({"rid":5,"op":"hello","token":7})",
         R"({"rid":5,"op":"hello","token":""})",
         R"({"rid":5,"op":"sync","since":[]})",
         R"({"rid":5,"op":"sync","since":{"g:1":-1}})",
         R"({"rid":5,"op":"hello","token":"t","device":"a\u0000b"})",
         R"({"rid":5,"op":"msg.send","cid":"c","body":{}})",
         R"({"rid":5,"op":"msg.send","conv":"","cid":"c","body":{}})",
         R"({"rid":5,"op":"msg.send","conv":"g:1","body":{}})",
         R"({"rid":5,"op":"msg.send","conv":"g:1","cid":"","body":{}})",
         R"({"rid":5,"op":"msg.send","conv":"g:1","cid":"c"})",
         R"({"rid":5,"op":"msg.send","conv":"g:1","cid":"c","body":"x"})",
         R"({"rid":5,"op":"msg.send","conv":"g:1","cid":"c","body":null})",
         R"({"rid":5,"op":"msg.send","conv":"g:1","cid":"c","body":{},
             "mentions":["a b"]})",
         R"({"rid":5,"op":"msg.history","conv":"g:1","limit":"x"})",
         R"({"rid":5,"op":"mark.read","conv":"g:1"})",
         R"({"rid":5,"op":"mark.read","conv":"g:1","seq":1.5})",
         R"({"rid":5,"op":"typing","conv":"g:1","on":1})",
         R"({"rid":5,"op":"conv.create","kind":"x"})",
         R"({"rid":5,"op":"conv.create","kind":"group","members":{}})",
         R"({"rid":5,"op":"presence.set","status":"offline"})",
         R"({"rid":5,"op":"presence.set"})",
       }) {
    auto rejection = rejected(text);
    CHECK_MESSAGE(rejection.code == errc::bad_request, text);
    CHECK(rejection.rid == 5U);
    CHECK_FALSE(rejection.text.empty());
  }
}

TEST_CASE("the text of a bad request names the field and what is wrong") {
  const std::pair<const char*, const char*> samples[]{
    {R"("op":"hello")", "`token` is missing"},
    {R"("op":"hello","token":"")", "`token` is empty"},
    {R"("op":"typing","conv":"g:1","on":1)", "`on` must be true or false"},
    {R"("op":"msg.delete","conv":"g:1","seq":0)", "`seq` must be at least 1"},
    {R"("op":"conv.add","conv":"g:1","members":[])", "`members` is empty"},
    {R"("op":"conv.create","kind":"x")", "`kind` must be direct or group"},
    {R"("op":"presence.set","status":"x")",
     "`status` must be online, away, busy or invisible"},
    {R"("op":"conv.update","conv":"g:1")",
     "specify `role`, or a setting such as `title`"},
  };
  for (const auto& [fields, text] : samples)
    CHECK(rejected("{" + std::string{fields} + "}").text == text);
}

TEST_CASE("a rid that is not a whole number is a bad request without rid") {
  for (const auto* text :
       {R"({"op":"sync","rid":"1"})", R"({"op":"sync","rid":-1})",
        R"({"op":"sync","rid":1.5})"}) {
    CHECK(rejected(text).code == errc::bad_request);
    CHECK_FALSE(rejected(text).rid);
  }
}

TEST_CASE("every limit of a command is checked") {
  auto send = [](std::string cid, std::string body, std::string mentions) {
    return R"({"op":"msg.send","conv":"g:1","cid":")" + cid
           + R"(","body":{"t":")" + body + R"("},"mentions":[)" + mentions
           + "]}";
  };
  using limits::body_bytes_max;
  std::string cid(limits::cid_bytes_max, 'c');
  std::string body(body_bytes_max - 8, 'b');
  auto max = repeated("\"u\"", limits::mentions_max);
  CHECK(good<frame::msg_send>(send(cid, body, max)).body.size()
        == body_bytes_max);
  CHECK(rejected(send(cid + "c", "", "")).code == errc::bad_request);
  CHECK(rejected(send("c", body + "b", "")).code == errc::too_large);
  CHECK(rejected(send("c", "", max + ",\"u\"")).code == errc::bad_request);

  auto members = repeated("\"u\"", limits::users_per_command_max + 1);
  CHECK(rejected(R"({"op":"conv.create","kind":"group","members":[)" + members
                 + "]}")
          .code
        == errc::too_many_members);

  std::string since;
  for (std::size_t i = 0; i <= limits::since_max; ++i)
    since += (i == 0 ? "\"g:" : ",\"g:") + std::to_string(i) + "\":1";
  CHECK(rejected(R"({"op":"sync","since":{)" + since + "}}").code
        == errc::bad_request);

  std::string fields;
  for (std::size_t i = 0; i < limits::json_fields_max; ++i)
    fields += ",\"f" + std::to_string(i) + "\":1";
  const auto crowded = rejected(R"({"op":"sync")" + fields + R"(,"rid":5})");
  CHECK(crowded.code == errc::bad_request);
  CHECK(crowded.rid == 5U);
}

TEST_CASE("random changes never crash the decoder") {
  INFO("--seed ", caucus::test::seed());
  std::mt19937_64 random{caucus::test::seed()};
  const std::string valid
    = R"([{"op":"sync","rid":1,"since":{"g:1":5}},)"
      R"({"op":"msg.send","rid":2,"conv":"d:a:b","cid":"c","body":{"t":"x"},)"
      R"("mentions":["a"]},)"
      R"({"op":"conv.create","kind":"group","members":["b"]}])";
  for (int round = 0; round < 20000; ++round) {
    auto text = valid;
    for (auto edits = 1 + random() % 6; edits > 0; --edits) {
      auto at = random() % text.size();
      if (random() % 2 == 0)
        text[at] = static_cast<char>(random());
      else
        text.erase(at, 1 + random() % 4);
      if (text.empty())
        break;
    }
    auto in = decode_frame(text);
    CHECK(!in.empty());
  }
}

TEST_CASE("a body with a key twice is refused in CBOR too") {
  const auto frame = json_to_cbor(
    R"({"op":"msg.send","conv":"g:1","cid":"c","body":{"a":1,"a":2}})");
  CHECK(rejected(frame).text == "`body` has a duplicate key");
}

} // namespace caucus::net::frame_decode_test
