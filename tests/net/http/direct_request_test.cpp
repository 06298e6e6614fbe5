// Tests which requests from a loopback address count as direct.
#include "net/http/direct_request.hpp"

#include <doctest/doctest.h>

namespace caucus::net::direct_request_test {

namespace {

request_path from_browser() {
  return {.local_port = 8080,
          .host = "localhost:8080",
          .origin = "http://localhost:8080",
          .header_names = {"Host", "Origin", "User-Agent", "Sec-Fetch-Site"}};
}

} // namespace

TEST_CASE("a request to this port under a loopback name is direct") {
  CHECK(is_direct_request(from_browser()));
  for (const auto* host : {"127.0.0.1:8080", "localhost:8080", "[::1]:8080"})
    CHECK_MESSAGE(is_direct_request({.local_port = 8080, .host = host}), host);
  CHECK(is_direct_request({.local_port = 80, .host = "localhost"}));
  CHECK(is_direct_request({.local_port = 443, .host = "[::1]"}));
}

TEST_CASE("a request for another host or port is not direct") {
  for (const auto* host :
       {"", "localhost", "127.0.0.1:80", "chat.example", "chat.example:8080",
        "localhost.example:8080", "192.0.2.1:8080", "0.0.0.0:8080"})
    CHECK_FALSE_MESSAGE(is_direct_request({.local_port = 8080, .host = host}),
                        host);
}

TEST_CASE("a request from another site's page is not direct") {
  auto request = from_browser();
  for (const auto* origin :
       {"null", "https://chat.example", "http://localhost:3000"}) {
    request.origin = origin;
    CHECK_FALSE_MESSAGE(is_direct_request(request), origin);
  }
}

TEST_CASE("a request with a trace of a proxy is not direct") {
  for (const auto* name :
       {"X-Forwarded-For", "x-forwarded-proto", "X-Forwarded-Host", "X-Real-IP",
        "Forwarded", "VIA", "CF-Connecting-IP", "True-Client-IP"}) {
    auto request = from_browser();
    request.header_names.emplace_back(name);
    CHECK_FALSE_MESSAGE(is_direct_request(request), name);
  }
  auto from_nginx = from_browser();
  from_nginx.is_http_1_0 = true;
  CHECK_FALSE(is_direct_request(from_nginx));
}

} // namespace caucus::net::direct_request_test
