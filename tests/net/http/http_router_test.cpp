// Tests the responses to HTTP requests that are not protocol commands.
#include "net/http/http_message.hpp"
#include "net/http/http_router.hpp"
#include "tests/net/http/fake_service.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace caucus::net::http_router_test {

namespace {

using nlohmann::json;

struct rig {
  http_response ask(http_request request) {
    std::optional<http_response> result;
    router.route(request, [&](http_response response) { result = response; });
    REQUIRE(result);
    return *result;
  }

  http_response get(std::string_view target) {
    http_request request;
    request.method = http_method::get;
    request.target = target;
    return ask(request);
  }

  http_response post(std::string_view target, std::string_view body) {
    http_request request;
    request.method = http_method::post;
    request.target = target;
    request.body = body;
    return ask(request);
  }

  test::fake_service service;
  http_router router{service, test::fake_files()};
};

/// Parses an error in the format of RFC 9457.
json error_of(const http_response& response) {
  CHECK(response.content_type == "application/problem+json");
  const auto found = json::parse(response.body);
  CHECK(found.at("type") == "about:blank");
  CHECK(found.at("status") == response.status);
  CHECK(found.at("title").is_string());
  CHECK(found.at("detail").is_string());
  return found;
}

} // namespace

TEST_CASE_FIXTURE(rig, "health and readiness are served") {
  CHECK(get("/healthz").body == "ok");
  CHECK(get("/readyz").status == 200);
  service.is_ready = false;
  CHECK(get("/readyz").status == 503);
  CHECK(get("/readyz").retry_after_s > 0);
  CHECK(get("/healthz?x=1").status == 200);
}

TEST_CASE_FIXTURE(rig, "register answers 201") {
  auto response = post("/api/v1/register",
                       R"({"user":"ann","password":"12345678","name":"Ann"})");
  CHECK(response.status == 201);
  CHECK(service.last<http_ops::account_register>().name == "Ann");
}

TEST_CASE_FIXTURE(rig, "an activation link is passed to the service") {
  const auto response
    = post("/api/v1/register",
           R"({"user":"ann","password":"12345678","activation":"a.b.c"})");
  CHECK(response.status == 201);
  CHECK(service.last<http_ops::account_register>().activation == "a.b.c");
}

TEST_CASE_FIXTURE(rig, "a password in the query string is never accepted") {
  CHECK(post("/api/v1/login?password=12345678", R"({"user":"ann"})").status
        == 400);
}

TEST_CASE_FIXTURE(rig, "a token can be revoked or exchanged") {
  http_request request;
  request.method = http_method::post;
  request.authorization = "Bearer t.old";
  request.target = "/api/v1/token";
  CHECK(ask(request).status == 200);
  request.target = "/api/v1/logout";
  CHECK(ask(request).status == 200);
  request.body = R"({"everywhere":true})";
  CHECK(ask(request).status == 200);
  request.target = "/api/v1/password";
  request.body = R"({"password":"one","new_password":"two"})";
  CHECK(ask(request).status == 200);
  REQUIRE(service.calls.size() == 4);
  CHECK(service.calls[0]->token == "t.old");
  CHECK_FALSE(
    caucus::get<http_ops::account_logout>(service.calls[1]->op).everywhere);
  CHECK(caucus::get<http_ops::account_logout>(service.calls[2]->op).everywhere);
  CHECK(service.last<http_ops::password_change>().password == "one");
  CHECK(service.last<http_ops::password_change>().new_password == "two");
}

TEST_CASE_FIXTURE(rig, "a request without a token or with an invalid body does "
                       "not reach the service") {
  http_request request;
  request.method = http_method::post;
  for (const auto* path :
       {"/api/v1/token", "/api/v1/logout", "/api/v1/password"}) {
    request.target = path;
    CHECK(ask(request).status == 401);
  }
  request.authorization = "Bearer t.old";
  for (const auto* body : {"{", "[]", R"({"password":"x"})",
                           R"({"password":"x","new_password":5})"}) {
    request.body = body;
    CHECK(ask(request).status == 400);
  }
  for (const auto* path :
       {"/api/v1/token", "/api/v1/logout", "/api/v1/password"})
    for (const auto* body : {R"({"everywhere)", R"({"password)", R"({"x\)",
                             R"({"password":"\u1)"}) {
      request.target = path;
      request.body = body;
      CHECK_MESSAGE(ask(request).status == 400, body);
    }
  request.target = "/api/v1/logout";
  request.body = R"({"everywhere":"yes"})";
  CHECK(ask(request).status == 400);
  CHECK(service.calls.empty());
}

TEST_CASE("no client gets the code `overloaded`") {
  const auto response = caucus::net::http_error(caucus::errc::overloaded, {});
  CHECK(json::parse(response.body)["code"] == "unavailable");
}

TEST_CASE_FIXTURE(rig, "a refusal keeps its code, text and status") {
  const std::pair<errc, unsigned> table[]{
    {errc::user_exists, 409},     {errc::bad_request, 400},
    {errc::bad_credentials, 401}, {errc::unavailable, 503},
    {errc::timeout, 504},         {errc::internal, 500}};
  for (auto [code, status] : table) {
    service.error = code;
    auto response
      = post("/api/v1/register", R"({"user":"ann","password":"12345678"})");
    CHECK(response.status == status);
    CHECK(error_of(response)["code"] == to_string(code));
    CHECK_FALSE(error_of(response)["detail"].get<std::string>().empty());
    CHECK((response.retry_after_s > 0) == (status == 503));
  }
}

TEST_CASE_FIXTURE(rig,
                  "an invalid body is refused before it reaches the service") {
  for (const auto* body : {"", "x", "[]", "{}", R"({"user":"ann"})",
                           R"({"user":7,"password":"12345678"})",
                           R"({"user":"Ann","password":"12345678"})",
                           R"({"user":"ann","password":"short"})",
                           R"({"user":"ann","password":"12345678","name":7})"})
    CHECK_MESSAGE(post("/api/v1/register", body).status == 400, body);
  auto endless
    = R"({"user":"ann","password":")" + std::string(1100, 'p') + R"("})";
  CHECK(post("/api/v1/register", endless).status == 400);
  CHECK(service.calls.empty());
}

TEST_CASE_FIXTURE(rig, "cross-origin logins are rejected") {
  http_request request;
  request.method = http_method::post;
  request.target = "/api/v1/login";
  request.host = "chat.example";
  request.body = R"({"user":"ann","password":"12345678"})";
  request.origin = "https://chat.example";
  CHECK(ask(request).status == 200);
  request.origin = "https://evil.example";
  CHECK(ask(request).status == 403);
}

TEST_CASE_FIXTURE(rig, "files are served with their type and ETag") {
  auto response = get("/");
  CHECK(response.status == 200);
  CHECK(response.content_type == "text/html; charset=utf-8");
  CHECK(response.bytes() == "<p>page");
  CHECK(response.etag == "\"1\"");
  CHECK(get("/nothing").status == 404);
  CHECK(get("/../etc/passwd").status == 404);
}

TEST_CASE_FIXTURE(rig, "only a client that accepts gzip gets it") {
  http_request request;
  request.method = http_method::get;
  request.target = "/app-1.js";
  for (const auto* list : {"", "br", "gzipped", "gzip;q=0", "gzip; q=0.0,x1"}) {
    request.accept_encoding = list;
    CHECK(ask(request).bytes() == "long");
  }
  for (const auto* list : {"gzip", "br, GZip , zstd", "br;q=0, gzip;q=0.01"}) {
    request.accept_encoding = list;
    CHECK(ask(request).bytes() == "zip");
  }
  request.target = "/"; // this file has no compressed form
  CHECK_FALSE(ask(request).is_gzipped);
}

TEST_CASE_FIXTURE(rig, "304 is returned if the client has the current file") {
  http_request request;
  request.method = http_method::get;
  request.target = "/";
  for (const auto* tag : {"\"1\"", "*", "\"0\", \"1\"", "W/\"1\""}) {
    request.if_none_match = tag;
    CHECK(ask(request).status == 304);
    CHECK(ask(request).bytes().empty());
  }
  request.if_none_match = "\"2\"";
  CHECK(ask(request).status == 200);
}

TEST_CASE_FIXTURE(rig,
                  "unknown paths and wrong methods have different errors") {
  CHECK(get("/api/v1/login").status == 405);
  CHECK(get("/api/v1/login").allow == "POST");
  CHECK(get("/api/v1/nothing").status == 404);
  CHECK(post("/", "").status == 405);
  CHECK(get("/ws").status == 426);
}

TEST_CASE("an origin is our own if its host and port match") {
  CHECK(same_origin("", "a.example"));
  CHECK(same_origin("http://a.example", "a.example"));
  CHECK(same_origin("https://A.example", "a.example:443"));
  CHECK(same_origin("http://127.0.0.1:8080", "127.0.0.1:8080"));
  CHECK_FALSE(same_origin("http://a.example:8080", "a.example"));
  CHECK_FALSE(same_origin("http://a.example.evil", "a.example"));
  CHECK_FALSE(same_origin("null", "a.example"));
  CHECK_FALSE(same_origin("file://", ""));
  CHECK_FALSE(same_origin("http://", ""));
}

TEST_CASE("a subprotocol is chosen from the client's list") {
  CHECK(choose_subprotocol("") == "");
  CHECK(choose_subprotocol("caucus.v1.json") == json_subprotocol);
  CHECK(choose_subprotocol("x, caucus.v1.json ,y") == json_subprotocol);
  CHECK(choose_subprotocol("caucus.v1.cbor") == cbor_subprotocol);
  CHECK(choose_subprotocol("caucus.v1.jsonx,") == std::nullopt);
}

TEST_CASE("the client's first choice of subprotocol wins") {
  CHECK(choose_subprotocol("caucus.v1.cbor, caucus.v1.json")
        == cbor_subprotocol);
  CHECK(choose_subprotocol("caucus.v1.json,caucus.v1.cbor")
        == json_subprotocol);
}

} // namespace caucus::net::http_router_test
