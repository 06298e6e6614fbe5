// Tests how requests about webhooks are read, and who may send them.
#include "net/http/http_router.hpp"
#include "tests/net/http/fake_service.hpp"

#include <doctest/doctest.h>

#include <optional>

namespace caucus::net::http_webhooks_test {

namespace {

struct fixture {
  http_response ask(http_method method, std::string_view path,
                    std::string_view body = {},
                    std::string_view token = "Bearer service") {
    std::optional<http_response> result;
    http_request request;
    request.method = method;
    request.target = path;
    request.authorization = token;
    request.body = body;
    router.route(request, [&](http_response x) { result = std::move(x); });
    REQUIRE(result);
    return std::move(*result);
  }

  test::fake_service service;
  test::fake_admin admin;
  http_router router{service, admin, test::fake_files()};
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
  REQUIRE(admin.hooks.size() == 5);
  CHECK(admin.hooks[0].op == webhook_op::list);
  CHECK(admin.hooks[1].op == webhook_op::put);
  CHECK(admin.hooks[1].hook
        == webhook{"crm",
                   "https://a.example/",
                   {"message"},
                   {conv_id{"g:1"}, conv_id{"a:order-1"}},
                   {}});
  CHECK(admin.hooks[2].hook.types.empty());
  CHECK(admin.hooks[3].op == webhook_op::remove);
  CHECK(admin.hooks[3].hook.name == "crm");
  CHECK(admin.hooks[4].op == webhook_op::rewind);
  CHECK(admin.hooks[4].to_ms == 17);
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
  CHECK(ask(http_method::put, "/api/v1/webhooks/", "{}").status == 400);
  CHECK(ask(http_method::post, "/api/v1/webhooks/crm/rewind", "{}").status
        == 400);
  CHECK(ask(http_method::post, path, "{}").status == 405);
  CHECK(ask(http_method::put, "/api/v1/webhooks", "{}").status == 405);
  CHECK(ask(http_method::get, "/api/v1/webhooksx").status == 404);
  CHECK(admin.hooks.empty());
}

TEST_CASE_FIXTURE(fixture, "only back ends and operators manage webhooks") {
  const auto status = [this](std::string_view token) {
    return ask(http_method::get, "/api/v1/webhooks", {}, token).status;
  };
  CHECK(status("Bearer operator") == 200);
  CHECK(status("Bearer user") == 403);
  CHECK(status("Bearer x") == 401);
  CHECK(status({}) == 401);
}

} // namespace caucus::net::http_webhooks_test
