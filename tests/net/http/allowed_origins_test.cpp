// Tests CORS: which browser origins may use the node.
#include "net/http/allowed_origins.hpp"
#include "net/http/http_router.hpp"
#include "tests/net/http/fake_service.hpp"

#include <doctest/doctest.h>

#include <initializer_list>
#include <optional>
#include <string>

namespace caucus::net::allowed_origins_test {

namespace {

constexpr std::string_view app = "https://app.example";
constexpr std::string_view sync = "/api/v1/sync?wait_s=5";

allowed_origins origins_of(std::initializer_list<std::string_view> texts) {
  allowed_origins result;
  for (const auto text : texts)
    REQUIRE(result.add(text));
  return result;
}

/// All headers, one on each line.
std::string headers_of(const allowed_origins& origins, std::string_view origin,
                       std::string_view target, bool is_preflight = false) {
  std::string result;
  for (const auto& [name, value] :
       origins.headers(origin, target, is_preflight))
    result.append(name).append(": ").append(value).append("\n");
  return result;
}

} // namespace

TEST_CASE("without allowed origins, only the node's own origin is accepted") {
  const allowed_origins none;
  CHECK(none.may_use("", "chat.example"));
  CHECK(none.may_use("https://chat.example", "chat.example"));
  CHECK_FALSE(none.may_use(app, "chat.example"));
  CHECK_FALSE(none.may_read(app, sync));
  CHECK_FALSE(none.may_read("", sync));
  CHECK(headers_of(none, app, sync, true).empty());
}

TEST_CASE("an origin is allowed only with its scheme, name and port") {
  const auto origins = origins_of({app, "http://localhost:3000"});
  CHECK(origins.may_read(app, sync));
  CHECK(origins.may_use(app, "chat.example"));
  CHECK(origins.may_read("http://localhost:3000", sync));
  CHECK(origins.may_use("https://chat.example", "chat.example"));
  for (const auto* other :
       {"", "null", "*", "app.example", "http://app.example",
        "https://app.example:8443", "https://app.example.evil.example",
        "https://evil.example/https://app.example", "https://evilapp.example",
        "https://x.app.example", "https://app.exampl", "https://app.example,",
        "http://localhost", "http://localhost:30000", "http://localhost:3001"})
    CHECK_MESSAGE(!origins.may_read(other, sync), other);
}

TEST_CASE("an origin is stored as browsers write it") {
  CHECK(origins_of({"HTTPS://App.Example:443"}).may_read(app, sync));
  CHECK(
    origins_of({"http://app.example:80"}).may_read("http://app.example", sync));
  CHECK(origins_of({"https://app.example:80"})
          .may_read("https://app.example:80", sync));
  CHECK(origins_of({"http://app.example:8080"})
          .may_read("http://app.example:8080", sync));
}

TEST_CASE("a string that is not an origin is rejected") {
  allowed_origins origins;
  for (const auto* text :
       {"", "null", "app.example", "https://", "https://app.example/",
        "https://app.example/chat", "https://*.example", "https://:443",
        "https://app.example:", "https://app.example:0",
        "https://app.example:080", "https://app.example:65536",
        "https://app.example:80:80", "https://ann@app.example",
        "https://a.example https://b.example", "https://a.example; sandbox",
        "ftp://app.example", "file://", " https://app.example"})
    CHECK_MESSAGE(!origins.add(text), text);
  CHECK(headers_of(origins, app, sync).empty());
  CHECK(origins.content_policy("/embed.html").ends_with(" 'none'"));
}

TEST_CASE("an app may have a scheme of its own") {
  const auto origins = origins_of({"Capacitor://localhost", "*"});
  CHECK(origins.may_read("capacitor://localhost", sync));
  CHECK_FALSE(origins.may_read("ionic://localhost", sync));
}

TEST_CASE("a pattern allows the subdomains, with its scheme and port") {
  auto origins = origins_of({"https://*.App.example:443"});
  CHECK(origins.may_read("https://a.app.example", sync));
  CHECK(origins.may_read("https://a.b.app.example", sync));
  for (const auto* other :
       {"https://app.example", "https://.app.example",
        "https://evilapp.example", "http://a.app.example",
        "https://a.app.example:8443", "https://a.app.example.evil",
        "https://evil/.app.example", "https://*.app.example"})
    CHECK_MESSAGE(!origins.may_read(other, sync), other);
  CHECK(origins.content_policy("/embed.html")
          .ends_with("frame-ancestors https://*.app.example"));
  for (const auto* text :
       {"https://*", "https://*.", "https://*.com.", "https://a.*.example",
        "https://*app.example", "*://app.example"})
    CHECK_MESSAGE(!origins.add(text), text);
  CHECK(origins.add("http://*.localhost:3000"));
}

TEST_CASE("`*` allows all origins except the null origin") {
  const auto origins = origins_of({"*"});
  CHECK(origins.has_all());
  CHECK_FALSE(origins_of({app}).has_all());
  CHECK(origins.may_read(app, sync));
  CHECK(origins.may_use("http://localhost:3000", "127.0.0.1:8080"));
  for (const auto* other : {"", "null", "file://", "chrome-extension://a"})
    CHECK_MESSAGE(!origins.may_read(other, sync), other);
}

TEST_CASE("the CORS headers echo the request's origin") {
  const auto origins = origins_of({"https://b.example", app});
  CHECK(headers_of(origins, app, sync)
        == "Vary: Origin\n"
           "Access-Control-Allow-Origin: https://app.example\n"
           "Access-Control-Expose-Headers: Retry-After\n");
  CHECK(headers_of(origins, "https://evil.example", sync, true)
        == "Vary: Origin\n");
  CHECK(headers_of(origins, "", sync) == "Vary: Origin\n");
  CHECK(headers_of(origins_of({"*"}), app, sync)
          .find("Access-Control-Allow-Origin: https://app.example\n")
        != std::string::npos);
}

TEST_CASE("a preflight response lists the allowed methods and headers") {
  CHECK(headers_of(origins_of({app}), app, sync, true)
          .ends_with("Access-Control-Allow-Methods: GET, POST, PUT, DELETE\n"
                     "Access-Control-Allow-Headers: authorization, "
                     "content-type, caucus-user\n"
                     "Access-Control-Max-Age: 7200\n"));
}

TEST_CASE("operators' endpoints stay closed to other origins") {
  for (const auto& origins : {origins_of({app}), origins_of({"*"})})
    for (const auto* target : {"/api/v1/admin/cluster", "/api/v1/admin/backup",
                               "/metrics", "/metrics?x=1"}) {
      CAPTURE(target);
      CHECK_FALSE(origins.may_read(app, target));
      CHECK(headers_of(origins, app, target, true) == "Vary: Origin\n");
    }
}

TEST_CASE("only embed.html may be in a frame, in pages of allowed origins") {
  const auto origins = origins_of({app, "http://localhost:3000"});
  const auto policy = origins.content_policy("/embed.html");
  CHECK(policy.starts_with("default-src 'self'; "));
  CHECK(policy.ends_with(
    "; frame-ancestors https://app.example http://localhost:3000"));
  CHECK(origins.content_policy("/embed.html?a=1") == policy);
  CHECK(origins_of({"*"}).content_policy("/embed.html").ends_with(" *"));
  for (const auto* target : {"/", "/index.html", "/cluster.html", "/embed.js",
                             "/embed.html/", "/x/embed.html", ""})
    CHECK_MESSAGE(
      origins.content_policy(target).ends_with("; frame-ancestors 'none'"),
      target);
  CHECK(allowed_origins{}
          .content_policy("/embed.html")
          .ends_with("; frame-ancestors 'none'"));
}

TEST_CASE("a page of an allowed origin can log in, but not administrate") {
  test::fake_service service;
  const http_router router{service, test::fake_files(), origins_of({app})};
  const auto status_of
    = [&router](std::string_view origin, std::string_view target) {
        http_request request;
        request.method = http_method::post;
        request.target = target;
        request.host = "chat.example";
        request.origin = origin;
        request.authorization = "Bearer operator";
        request.body = R"({"user":"ann","password":"12345678"})";
        std::optional<unsigned> status;
        router.route(request,
                     [&](const http_response& got) { status = got.status; });
        return status.value_or(0);
      };
  CHECK(status_of(app, "/api/v1/login") == 200);
  CHECK(status_of("https://evil.example", "/api/v1/login") == 403);
  CHECK(status_of("null", "/api/v1/login") == 403);
  CHECK(status_of(app, "/api/v1/admin/nodes/1/drain") == 403);
  CHECK(service.calls.size() == 1);
}

} // namespace caucus::net::allowed_origins_test
