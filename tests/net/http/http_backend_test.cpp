// Tests the REST API for backends, and requests with several commands.
#include "tests/net/http/http_call_fixture.hpp"

namespace caucus::net::http_backend_test {

namespace {

using namespace test;

json command(http_method method, std::string_view target,
             std::string_view body = {}) {
  return text_of(request(method, target, body));
}

/// Starts a batch request with the commands in `body`.
calling batch(std::string_view body) {
  auto asked
    = read_http_command(request(http_method::post, "/api/v1/commands", body));
  REQUIRE(asked.command);
  return calling{std::move(*asked.command)};
}

unsigned status_of_batch(const std::string& body) {
  const auto asked
    = read_http_command(request(http_method::post, "/api/v1/commands", body));
  return asked.rejection ? asked.rejection->status : 200;
}

constexpr auto failed = R"("err":{"code":"forbidden","text":"no",)"
                        R"("retry":false,"retry_after_ms":0})";

} // namespace

TEST_CASE("each REST resource maps to a command") {
  using enum http_method;
  CHECK(command(put, "/api/v1/users/ann%40example.org",
                R"({"name":"Ann","data":{"plan":"pro"},"user":"x"})")
        == json{{"op", "user.put"},
                {"rid", 2},
                {"user", "ann@example.org"},
                {"name", "Ann"},
                {"data", {{"plan", "pro"}}}});
  CHECK(command(get, "/api/v1/users/ann+work")
        == json{{"op", "user.info"}, {"rid", 2}, {"user", "ann+work"}});
  CHECK(
    command(get, "/api/v1/users?after=123&limit=5")
    == json{{"op", "user.list"}, {"rid", 2}, {"after", "123"}, {"limit", 5}});
  CHECK(command(post, "/api/v1/users/ann/token")
        == json{{"op", "user.token"}, {"rid", 2}, {"user", "ann"}});
  CHECK(command(put, "/api/v1/conversations/a:order-1", R"({"title":"Order"})")
        == json{{"op", "conv.put"},
                {"rid", 2},
                {"conv", "a:order-1"},
                {"title", "Order"}});
  CHECK(command(get, "/api/v1/conversations/g:1")
        == json{{"op", "conv.info"}, {"rid", 2}, {"conv", "g:1"}});
  CHECK(command(del, "/api/v1/conversations/g:1")
        == json{{"op", "conv.delete"}, {"rid", 2}, {"conv", "g:1"}});
  for (const auto& [method, op] :
       {std::pair{put, "conv.add"}, {del, "conv.remove"}})
    CHECK(command(method, "/api/v1/conversations/g%3A1/members/auth0%7Cx",
                  R"({"members":["eve"]})")
          == json{
            {"op", op}, {"rid", 2}, {"conv", "g:1"}, {"members", {"auth0|x"}}});
  CHECK(
    command(get, "/api/v1/events?after=12&wait_s=20&types=message,conv.updated")
    == json{{"op", "event.list"},
            {"rid", 2},
            {"after", "12"},
            {"wait_s", 20},
            {"types", {"message", "conv.updated"}}});
}

TEST_CASE("an escaped slash stays inside its part of the path") {
  CHECK(command(http_method::get, "/api/v1/users/a%2Ftoken")["user"]
        == "a/token");
  CHECK(command(http_method::get, "/api/v1/users/..")["user"] == "..");
  CHECK(command(http_method::get, "/api/v1/users/%22%7D")["user"] == "\"}");
  CHECK(rejection(request(http_method::get, "/api/v1/users/%4")) == 400);
}

TEST_CASE("a known path with a wrong method returns the allowed methods") {
  const auto allowed = [](const char* path) {
    const auto asked = read_http_command(request(http_method::other, path));
    REQUIRE(asked.rejection);
    CHECK(asked.rejection->status == 405);
    return asked.rejection->allow;
  };
  CHECK(allowed("/api/v1/conversations/g:1") == "GET, PUT, DELETE");
  CHECK(allowed("/api/v1/conversations/g:1/members/ann") == "PUT, DELETE");
  CHECK(allowed("/api/v1/users") == "GET");
  CHECK(allowed("/api/v1/commands") == "POST");
}

TEST_CASE("the header Caucus-User names for whom a service acts") {
  auto asked = request(http_method::del, "/api/v1/conversations/g:1");
  asked.as = "ann";
  CHECK(text_of(asked)["as"] == "ann");
  asked = request(http_method::post, "/api/v1/commands",
                  R"([{"op":"conv.list"},{"op":"conv.list","as":"bob"},
                      {"op":"conv.list","as":"ann"}])");
  asked.as = "ann";
  auto commands = read_http_command(asked).command;
  REQUIRE(commands);
  REQUIRE(commands->batch);
  const auto sent = json::parse(commands->batch->next_frame());
  // The command that tries to act as a different user (`as`) is not sent.
  REQUIRE(sent.size() == 2);
  CHECK(sent[0]["as"] == "ann");
  CHECK(sent[1]["as"] == "ann");
}

TEST_CASE(
  "a header and a field `as` that differ are refused, and so is an `as` "
  "that would be ignored") {
  auto asked = request(http_method::post, "/api/v1/sync", R"({"as":"bob"})");
  asked.as = "ann";
  CHECK(read_http_command(asked).rejection->status == 400);
  asked = request(http_method::get, "/api/v1/sync?as=bob");
  asked.as = "ann";
  CHECK(read_http_command(asked).rejection->status == 400);
  asked = request(http_method::del, "/api/v1/conversations/g:1?as=bob");
  CHECK(read_http_command(asked).rejection->status == 400);
}

TEST_CASE("an empty `as` in a query does not fall back to the service's own "
          "permissions") {
  for (const auto* query : {"as=", "as"})
    CHECK(command(http_method::get, std::string{"/api/v1/sync?"} + query)["as"]
          == "");
  CHECK(command(http_method::get, "/api/v1/sync?as=123")["as"] == "123");
}

TEST_CASE("many commands are answered in their order, with their own rids") {
  auto one = batch(R"([{"op":"conv.list","rid":7}, {"op":"conv.list","rid":7},
                       {"op":"hello","rid":8}, 5, {"op":"typing","rid":"x"},
                       { }, {"rid":null,"op":"presence.watch"}])");
  one.greet();
  REQUIRE(one.owner->said.size() == 2);
  CHECK(json::parse(one.owner->said[1])
        == json{{{"op", "conv.list"}, {"rid", 2}},
                {{"op", "conv.list"}, {"rid", 3}},
                {{"rid", 7}}});
  one.hears(std::string{R"({"re":7,)"} + failed + "}");
  one.hears(std::string{R"({"re":3,)"} + failed + "}");
  one.hears(R"({"re":3,"ok":{}})"); // a second response is ignored
  one.hears(R"({"re":99,"ok":{}})");
  CHECK(one.responses.empty());
  one.hears(R"({"re":2,"ok":{"conversations":[]}})");
  REQUIRE(one.responses.size() == 1);
  CHECK(one.responses[0].status == 200);
  const auto body = json::parse(one.responses[0].body);
  REQUIRE(body.size() == 7);
  CHECK(body[0] == json{{"re", 7}, {"ok", {{"conversations", json::array()}}}});
  CHECK(body[1]["re"] == 7);
  CHECK(body[1]["err"]["code"] == "forbidden");
  CHECK(body[2]["re"] == 8);
  CHECK(body[2]["err"]["text"] == "`hello` requires a WebSocket connection");
  for (const auto at : {3, 4, 6}) {
    CHECK(body[at]["err"]["code"] == "bad_request");
    CHECK_FALSE(body[at].contains("re"));
  }
  CHECK(body[5]["err"]["code"] == "forbidden");
}

TEST_CASE("a single command is answered by an object with the right status") {
  auto good = batch(R"({"op":"conv.list"})");
  good.greet();
  good.hears(R"({"re":2,"ok":{}})");
  REQUIRE(good.responses.size() == 1);
  CHECK(good.responses[0].body == R"({"ok":{}})");
  auto bad = batch(R"({"op":"conv.list","rid":7})");
  bad.greet();
  bad.hears(std::string{R"({"re":2,)"} + failed + "}");
  REQUIRE(bad.responses.size() == 1);
  CHECK(bad.responses[0].status == 403);
  const auto problem = json::parse(bad.responses[0].body);
  CHECK(problem["code"] == "forbidden");
  CHECK(problem["re"] == 7);
  CHECK(problem["err"]["text"] == "no");
}

TEST_CASE("commands that need a WebSocket are refused after the login") {
  auto one = batch(R"([{"op":"token.renew","token":"x"}])");
  CHECK(one.responses.empty());
  one.greet();
  CHECK(one.owner->said.size() == 1);
  REQUIRE(one.responses.size() == 1);
  CHECK(json::parse(one.responses[0].body)[0]["err"]["code"] == "bad_request");
}

TEST_CASE("a request may have 64 commands") {
  const auto commands = [](int count) {
    std::string result = "[{}";
    for (int i = 1; i < count; ++i)
      result += ",{}";
    return result + "]";
  };
  CHECK(status_of_batch(commands(64)) == 200);
  CHECK(status_of_batch(commands(65)) == 400);
  for (const auto* body : {"", "[]", "{", "[{}", "{} {}"})
    CHECK(status_of_batch(body) == 400);
}

TEST_CASE("a page beyond the limit waits, and so do all commands behind it") {
  auto one = batch(R"([{"op":"sync"},{"op":"sync"},{"op":"sync"},{"op":"sync"},
                       {"op":"a"},{"op":"sync"},{"op":"b"}])");
  one.greet();
  CHECK(json::parse(one.owner->said.at(1)).size() == 5);
  // This response is for a non-paginated command, so the limit on paginated
  // commands in flight still holds back the next `sync`.
  one.hears(R"({"re":6,"ok":{}})");
  CHECK(one.owner->said.size() == 2);
  one.hears(R"({"re":3,"ok":{}})");
  CHECK(json::parse(one.owner->said.at(2))
        == json{{{"op", "sync"}, {"rid", 7}}, {{"op", "b"}, {"rid", 8}}});
}

TEST_CASE(
  "the response size is limited, but the result of a write is never omitted") {
  auto one = batch(R"([{"op":"a"},{"op":"b"},{"op":"c"}])");
  one.greet();
  const auto page = [](int re, std::size_t bytes) {
    return R"({"re":)" + std::to_string(re) + R"(,"ok":{"x":")"
           + std::string(bytes, 'x') + R"("}})";
  };
  one.hears(page(2, limits::responses_bytes_max - 100));
  one.hears(page(3, limits::short_response_bytes_max));
  one.hears(page(4, 200));
  REQUIRE(one.responses.size() == 1);
  const auto body = json::parse(one.responses[0].body);
  CHECK(body[0].contains("ok"));
  CHECK(body[1]["err"]["code"] == "too_large");
  CHECK(body[2].contains("ok"));
}

TEST_CASE("if the session ends, the other outcomes are unknown") {
  auto one = batch(R"([{"op":"a"},{"op":"b","rid":1}])");
  one.greet();
  one.hears(R"({"re":2,"ok":{}})");
  one.call->close(close_code::going_away);
  REQUIRE(one.responses.size() == 1);
  const auto body = json::parse(one.responses[0].body);
  CHECK(body[0] == json{{"ok", json::object()}});
  CHECK(body[1]["re"] == 1);
  CHECK(body[1]["err"]["code"] == "timeout");
  auto early = batch(R"([{"op":"a"}])");
  early.call->close(close_code::going_away);
  REQUIRE(early.responses.size() == 1);
  CHECK(early.responses[0].status == 503);
}

TEST_CASE("an invalid token fails the whole request") {
  auto one = batch(R"([{"op":"a"},{"op":"b"}])");
  one.hears(R"({"re":1,"err":{"code":"bad_token","text":"x",)"
            R"("retry":false,"retry_after_ms":0}})");
  REQUIRE(one.responses.size() == 1);
  CHECK(one.responses[0].status == 401);
}

TEST_CASE("an expired cursor returns 410 Gone") {
  auto asked
    = read_http_command(request(http_method::get, "/api/v1/events?after=x"));
  REQUIRE(asked.command);
  calling one{std::move(*asked.command)};
  one.greet();
  one.hears(R"({"re":2,"err":{"code":"cursor_expired","text":"old",)"
            R"("retry":false,"retry_after_ms":0}})");
  REQUIRE(one.responses.size() == 1);
  CHECK(one.responses[0].status == 410);
}

} // namespace caucus::net::http_backend_test
