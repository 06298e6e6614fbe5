// Tests HTTP connections and their upgrade to WebSocket.
#include "tests/net/socket/socket_rig.hpp"

#include <doctest/doctest.h>

namespace caucus::net::http_connection_test {

using test::socket_rig;
using std::literals::operator""sv;

namespace {

bool has(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

allowed_origins app_origin() {
  allowed_origins result;
  REQUIRE(result.add("https://app.example"));
  return result;
}

constexpr std::string_view upgrade_head
  = "GET /ws HTTP/1.1\r\nHost: chat.example\r\nUpgrade: websocket\r\n"
    "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n";

} // namespace

const std::string login = "POST /api/v1/login HTTP/1.1\r\nHost: h\r\n"
                          "Content-Length: 36\r\n\r\n"
                          R"({"user":"ann","password":"12345678"})";

TEST_CASE("a page has its type, an ETag and a strict security policy") {
  socket_rig rig;
  rig.send_raw("GET / HTTP/1.1\r\nHost: h\r\n\r\n");
  auto text = rig.received_raw();
  CHECK(has(text, "HTTP/1.1 200 OK\r\n"));
  CHECK(has(text, "Content-Type: text/html; charset=utf-8\r\n"));
  CHECK(has(text, "ETag: \"1\"\r\n"));
  CHECK(has(text, "Cache-Control: no-cache\r\n"));
  CHECK(has(text, "Content-Security-Policy: default-src 'self'"));
  CHECK(has(text, "X-Content-Type-Options: nosniff\r\n"));
  CHECK(has(text, "\r\n\r\n<p>page"));
}

TEST_CASE("a connection can be used for several requests") {
  socket_rig rig;
  for (int i = 0; i < 3; ++i)
    rig.send_raw("GET /healthz HTTP/1.1\r\nHost: h\r\n\r\n");
  rig.send_raw("GET /healthz HTTP/1.1\r\nHost: h\r\n\r\n"
               "GET /healthz HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
  auto text = rig.received_raw();
  std::size_t responses = 0;
  for (auto at = text.find("200 OK"); at != std::string::npos;
       at = text.find("200 OK", at + 1))
    ++responses;
  CHECK(responses == 5);
  CHECK(rig.io.counters().http_requests.get() == 5);
  CHECK(rig.gauge.open() == 0);
}

TEST_CASE("Expect: 100-continue gets its answer before the body is sent") {
  socket_rig rig;
  const std::string head = "POST /api/v1/login HTTP/1.1\r\nHost: h\r\n"
                           "Expect: 100-Continue\r\nContent-Length: ";
  rig.send_raw(head + "36\r\n\r\n");
  CHECK(rig.received_raw() == "HTTP/1.1 100 Continue\r\n\r\n");
  rig.send_raw(login.substr(login.find('{')));
  CHECK(has(rig.received_raw(), "HTTP/1.1 200 OK\r\n"));

  socket_rig large;
  large.send_raw(head + "1000000\r\n\r\n");
  CHECK(large.received_raw().starts_with("HTTP/1.1 413 "));
}

TEST_CASE("HEAD returns the length without the body") {
  socket_rig rig;
  rig.send_raw("HEAD / HTTP/1.1\r\nHost: h\r\n\r\n");
  CHECK(has(rig.received_raw(), "Content-Length: 7\r\n"));
  CHECK_FALSE(has(rig.received_raw(), "<p>page"));
}

TEST_CASE("a matching ETag is answered without the body") {
  socket_rig rig;
  rig.send_raw("GET / HTTP/1.1\r\nHost: h\r\nIf-None-Match: \"1\"\r\n\r\n");
  CHECK(has(rig.received_raw(), "304 Not Modified"));
  CHECK_FALSE(has(rig.received_raw(), "<p>page"));
  CHECK_FALSE(has(rig.received_raw(), "Content-Length"));
}

TEST_CASE("an account request waits until the service answers") {
  socket_rig rig;
  rig.service.hold = true;
  rig.send_raw(login);
  REQUIRE(rig.service.held.size() == 1);
  rig.advance(100'000);
  CHECK(rig.received_raw().empty());
  rig.service.held[0]();
  rig.service.held.clear();
  rig.run();
  CHECK(has(rig.received_raw(), "200 OK"));
  CHECK(has(rig.received_raw(), R"("token":"t.ok")"));
}

TEST_CASE("a waiting request ends when its client disconnects") {
  socket_rig rig;
  rig.service.hold = true;
  rig.send_raw(login);
  REQUIRE(rig.service.calls.size() == 1);
  CHECK(!rig.service.calls[0]->from.client.has_left());
  rig.client_end.close();
  rig.run();
  CHECK(rig.service.calls[0]->from.client.has_left());
  CHECK(rig.gauge.open() == 0);
  rig.service.held[0]();
  rig.service.held.clear();
  rig.run();
  CHECK(rig.received_raw().empty());
}

TEST_CASE("a command's session ends when its client disconnects") {
  socket_rig rig;
  rig.send_raw("GET /api/v1/sync HTTP/1.1\r\nHost: h\r\n"
               "Authorization: Bearer t\r\n\r\n");
  REQUIRE(rig.owner->opened == 1);
  CHECK(rig.owner->closed == 0);
  rig.client_end.close();
  rig.run();
  CHECK(rig.owner->closed == 1);
  CHECK(rig.gauge.open() == 0);
}

TEST_CASE("a request that is sent during a login is answered after it") {
  socket_rig rig;
  rig.service.hold = true;
  rig.send_raw(login + "GET /heal");
  rig.send_raw("thz HTTP/1.1\r\nHost: h\r\n");
  CHECK(rig.received_raw().empty());
  rig.service.held[0]();
  rig.service.held.clear();
  rig.run();
  CHECK(has(rig.received_raw(), R"("token":"t.ok")"));
  CHECK_FALSE(has(rig.received_raw(), "\r\n\r\nok"));
  rig.send_raw("\r\n");
  CHECK(has(rig.received_raw(), "\r\n\r\nok"));
  rig.send_raw("GET /healthz HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");
  CHECK(rig.received_raw().ends_with("ok"));
}

TEST_CASE("a request that arrives together with a login is answered after it") {
  socket_rig rig;
  rig.service.hold = true;
  rig.send_raw(login + "GET /healthz HTTP/1.1\r\nHost: h\r\n\r\n");
  REQUIRE(rig.service.held.size() == 1);
  CHECK(rig.received_raw().empty());
  rig.service.held[0]();
  rig.service.held.clear();
  rig.run();
  CHECK(has(rig.received_raw(), R"("token":"t.ok")"));
  CHECK(rig.received_raw().ends_with("\r\n\r\nok"));
}

TEST_CASE("an answer after the end of the I/O thread is dropped") {
  socket_rig rig;
  rig.service.hold = true;
  rig.send_raw(login);
  REQUIRE(rig.service.held.size() == 1);
  rig.io.shutdown();
  CHECK(rig.gauge.open() == 0);
  rig.service.held[0]();
  rig.service.held.clear();
  rig.run();
  CHECK(rig.received_raw().empty());
}

TEST_CASE("cookies of other applications on the host are ignored") {
  const auto cookies = "Cookie: a=" + std::string(31'000, 'c') + "\r\n";
  socket_rig rig;
  for (int i = 0; i < 2; ++i)
    rig.send_raw("GET /healthz HTTP/1.1\r\nHost: h\r\n" + cookies + "\r\n");
  rig.send_raw(std::string{upgrade_head} + cookies + "\r\n");
  const auto text = rig.received_raw();
  CHECK(text.find("200 OK") != text.rfind("200 OK"));
  CHECK(has(text, "101 Switching Protocols"));
  CHECK(rig.owner->opened == 1);
}

TEST_CASE("invalid HTTP and oversized requests are refused, and the connection "
          "closes") {
  const std::pair<std::string, std::string> table[]{
    {"hello\r\n\r\n", "400 "},
    {"GET / HTTP/1.1\r\nX: " + std::string(33000, 'x') + "\r\n\r\n", "431 "},
    {"POST /api/v1/login HTTP/1.1\r\nContent-Length: 140000\r\n\r\n", "413 "},
  };
  for (const auto& [request, status] : table) {
    socket_rig rig;
    rig.send_raw(request);
    CHECK_MESSAGE(has(rig.received_raw(), status), status);
    CHECK(has(rig.received_raw(), "Connection: close"));
    CHECK(rig.gauge.open() == 0);
  }
}

TEST_CASE("an incomplete request times out after 30 s") {
  socket_rig rig;
  rig.send_raw("GET / HTT");
  rig.advance(29'000);
  CHECK(rig.gauge.open() == 1);
  rig.advance(2'000);
  CHECK(rig.gauge.open() == 0);
}

TEST_CASE(
  "an unauthenticated request body is limited to a few KB and a few seconds") {
  for (const std::string head :
       {"POST /any/new/route HTTP/1.1\r\n",
        "POST /api/v1/login HTTP/1.1\r\nAuthorization: Bearer t\r\n"}) {
    for (const auto* rest : {"Content-Length: 8193\r\n\r\n",
                             "Transfer-Encoding: chunked\r\n\r\n2001\r\nx"}) {
      socket_rig large;
      large.send_raw(head + rest);
      CHECK(large.received_raw().starts_with("HTTP/1.1 413 "));
    }
    socket_rig slow;
    slow.send_raw(head + "Content-Length: 8192\r\n\r\n{");
    slow.advance(4'000);
    CHECK(slow.gauge.open() == 1);
    slow.advance(2'000);
    CHECK(slow.gauge.open() == 0);
  }
}

TEST_CASE("a drain ends idle connections") {
  socket_rig rig;
  rig.run();
  rig.io.drain();
  rig.run();
  CHECK(rig.gauge.open() == 0);
}

TEST_CASE("a known subprotocol is confirmed") {
  socket_rig rig;
  rig.send_raw(std::string{upgrade_head}
               + "Sec-WebSocket-Protocol: x, caucus.v1.json\r\n\r\n");
  CHECK(has(rig.received_raw(), "101 Switching Protocols"));
  CHECK(has(rig.received_raw(), "Sec-WebSocket-Protocol: caucus.v1.json\r\n"));
  CHECK(rig.owner->opened == 1);
}

TEST_CASE("a forbidden upgrade is refused with a reason") {
  const std::pair<std::string, std::string> table[]{
    {std::string{upgrade_head} + "Origin: http://evil.example\r\n\r\n", "403 "},
    {std::string{upgrade_head} + "Sec-WebSocket-Protocol: soap\r\n\r\n",
     "400 "},
    {std::string{upgrade_head} + "\r\nearly", "400 "},
    {"GET /chat" + std::string{upgrade_head.substr(7)} + "\r\n", "404 "},
  };
  for (const auto& [request, status] : table) {
    socket_rig rig;
    rig.send_raw(request);
    CHECK_MESSAGE(has(rig.received_raw(), status), request);
    CHECK(rig.accepts == 0);
    CHECK(rig.gauge.open() == 0);
  }
}

TEST_CASE("the node's own origin may upgrade") {
  socket_rig rig;
  rig.send_raw(std::string{upgrade_head}
               + "Origin: https://chat.example\r\n\r\n");
  CHECK(rig.owner->opened == 1);
}

TEST_CASE("a page of an allowed origin may upgrade") {
  for (const auto* origin : {"https://app.example", "https://evil.example"}) {
    socket_rig rig{0, app_origin()};
    rig.send_raw(std::string{upgrade_head} + "Origin: " + origin + "\r\n\r\n");
    CHECK(rig.owner->opened == (origin == "https://app.example"sv ? 1 : 0));
  }
}

TEST_CASE("a preflight is answered before the request is looked at") {
  socket_rig rig{0, app_origin()};
  rig.send_raw("OPTIONS /api/v1/conversations/g:1/messages HTTP/1.1\r\n"
               "Host: chat.example\r\nOrigin: https://app.example\r\n"
               "Access-Control-Request-Method: POST\r\n\r\n");
  const auto text = rig.received_raw();
  CHECK(has(text, "HTTP/1.1 200 OK\r\n"));
  CHECK(has(text, "Access-Control-Allow-Origin: https://app.example\r\n"));
  CHECK(has(text, "Access-Control-Allow-Methods: GET, POST, PUT, DELETE\r\n"));
  CHECK(has(text, "Content-Length: 0\r\n"));
  CHECK(rig.accepts == 0);
}

TEST_CASE(
  "a preflight from a foreign origin or for an admin endpoint is rejected") {
  constexpr auto start = "OPTIONS ";
  const std::pair<std::string, std::string> table[]{
    {"/api/v1/sync", "https://evil.example"},
    {"/api/v1/admin/cluster", "https://app.example"}};
  for (const auto& [target, origin] : table) {
    socket_rig rig{0, app_origin()};
    rig.send_raw(start + target + " HTTP/1.1\r\nHost: chat.example\r\nOrigin: "
                 + origin + "\r\n\r\n");
    CHECK(has(rig.received_raw(), "HTTP/1.1 405 "));
    CHECK_FALSE(has(rig.received_raw(), "Access-Control"));
  }
}

TEST_CASE("a page of an allowed origin can read errors") {
  const std::pair<std::string, std::string> table[]{
    {"GET /api/v1/nothing HTTP/1.1\r\n", "404 "},
    {"GET /api/v1/sync HTTP/1.1\r\n", "401 "},
    {"POST /api/v1/login HTTP/1.1\r\nContent-Length: 140000\r\n", "413 "}};
  for (const auto& [request, status] : table) {
    socket_rig rig{0, app_origin()};
    rig.send_raw(request + "Host: h\r\nOrigin: https://app.example\r\n\r\n");
    CHECK_MESSAGE(has(rig.received_raw(), status), status);
    CHECK(has(rig.received_raw(),
              "Access-Control-Allow-Origin: https://app.example\r\n"));
    CHECK(has(rig.received_raw(), "Vary: Origin\r\n"));
  }
}

TEST_CASE("without allowed origins, responses have no CORS headers") {
  socket_rig rig;
  rig.send_raw("GET / HTTP/1.1\r\nHost: h\r\nOrigin: https://app.example"
               "\r\n\r\n");
  CHECK(has(rig.received_raw(), "200 OK"));
  CHECK_FALSE(has(rig.received_raw(), "Access-Control"));
  CHECK_FALSE(has(rig.received_raw(), "Vary: Origin"));
}

TEST_CASE("a full node refuses upgrades with 503") {
  socket_rig rig;
  rig.full = true;
  rig.send_raw(std::string{upgrade_head} + "\r\n");
  CHECK(has(rig.received_raw(), "503 "));
  CHECK(has(rig.received_raw(), "Retry-After: 1\r\n"));
  CHECK(rig.owner->opened == 0);
}

TEST_CASE("an invalid upgrade never opens a session") {
  socket_rig rig;
  rig.send_raw("GET /ws HTTP/1.1\r\nHost: h\r\nUpgrade: websocket\r\n"
               "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n\r\n");
  CHECK(has(rig.received_raw(), "400 "));
  CHECK(rig.owner->opened == 0);
  CHECK(rig.owner->closed == rig.accepts);
}

TEST_CASE("a link preview or push request from a node is rejected") {
  socket_rig rig;
  rig.send_raw("GET / HTTP/1.1\r\nCaucus-Untrusted-Url: 1\r\n\r\n");
  CHECK(rig.received_raw().starts_with("HTTP/1.1 403 "));
}

} // namespace caucus::net::http_connection_test
