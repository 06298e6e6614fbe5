// Tests how the REST API parses webhook requests.
#include "net/http/http_router.hpp"
#include "tests/net/http/fake_service.hpp"

#include <doctest/doctest.h>

#include <optional>

namespace caucus::net::http_webhooks_test {

namespace {

struct fixture {
  http_response ask(http_method method, std::string_view path,
                    std::string_view body = {}) {
    std::optional<http_response> result;
    http_request request;
    request.method = method;
    request.target = path;
    request.body = body;
    router.route(request, [&](http_response x) { result = std::move(x); });
    REQUIRE(result);
    return std::move(*result);
  }

  test::fake_service service;
  http_router router{service, test::fake_files()};
};

constexpr auto path = "/api/v1/webhooks/crm";

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "webhooks are defined, listed, removed and rewound") {
  CHECK(ask(http_method::get, "/api/v1/webhooks").status == 200);
  CHECK(ask(http_method::put, path,
            R"({"url":"https://a.example/","types":["message"],)"
            R"("conversations":["g:1","a:order-1"]})")
          .status
        == 200);
  CHECK(ask(http_method::put, path, R"({"url":"http://b.example"})").status
        == 200);
  CHECK(ask(http_method::del, path).status == 200);
  CHECK(
    ask(http_method::post, "/api/v1/webhooks/crm/rewind", R"({"to":17})").status
    == 200);
  REQUIRE(service.calls.size() == 5);
  const webhook first = get<http_ops::webhook_put>(service.calls[1]->op);
  CHECK(first
        == webhook{"crm",
                   "https://a.example/",
                   {"message"},
                   {conv_id{"g:1"}, conv_id{"a:order-1"}},
                   {}});
  CHECK(get<http_ops::webhook_put>(service.calls[2]->op).types.empty());
  CHECK(get<http_ops::webhook_remove>(service.calls[3]->op).name == "crm");
  CHECK(service.last<http_ops::webhook_rewind>().to_ms == 17);
}

TEST_CASE_FIXTURE(fixture, "malformed requests about webhooks are refused") {
  for (const auto* body :
       {"", "{", "{}", R"({"url":"ftp://a"})", R"({"url":7})",
        R"({"url":"http://a","types":"message"})",
        R"({"url":"http://a","types":[7]})",
        R"({"url":"http://a","types":["messages"]})",
        R"({"url":"http://a","types":["message","typing"]})",
        R"({"url":"http://a","conversations":["x"]})"})
    CHECK(ask(http_method::put, path, body).status == 400);
  CHECK(ask(http_method::put, "/api/v1/webhooks/A%20B", "{}").status == 400);
  CHECK(ask(http_method::put, "/api/v1/webhooks/", "{}").status == 404);
  CHECK(ask(http_method::post, "/api/v1/webhooks/crm/rewind", "{}").status
        == 400);
  CHECK(ask(http_method::post, path, "{}").status == 405);
  CHECK(ask(http_method::put, "/api/v1/webhooks", "{}").status == 405);
  CHECK(ask(http_method::get, "/api/v1/webhooksx").status == 404);
  CHECK(service.calls.empty());
}

} // namespace caucus::net::http_webhooks_test
