// Tests WebSocket connections, from the upgrade to the close.
#include "tests/net/socket/socket_rig.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace caucus::net::ws_connection_test {

using test::control;
using test::message;
using test::socket_rig;

namespace {

/// A raw upgrade request, for tests that violate the protocol. Beast's client
/// cannot do that.
constexpr auto upgrade = "GET /ws HTTP/1.1\r\nHost: h\r\nUpgrade: websocket\r\n"
                         "Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
                         "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";

} // namespace

TEST_CASE("a session starts with the upgrade and ends with a close frame") {
  socket_rig rig;
  rig.connect();
  REQUIRE(rig.handshake);
  CHECK_FALSE(*rig.handshake);
  CHECK(rig.owner->opened == 1);
  rig.say_goodbye();
  CHECK(rig.owner->closed == 1);
  CHECK(rig.owner->code == close_code::normal);
  CHECK(rig.gauge.open() == 0);
}

TEST_CASE("messages of every size arrive complete") {
  socket_rig rig;
  rig.connect();
  std::vector<std::string> sent;
  for (std::size_t size :
       {0U, 1U, 127U, 128U, 129U, 2047U, 2048U, 5000U, 65535U, 65536U}) {
    sent.emplace_back(size, 'x');
    rig.send(sent.back());
  }
  CHECK(rig.owner->messages == sent);
  CHECK(rig.io.counters().messages_in.get() == sent.size());
}

TEST_CASE("a fragmented message arrives complete") {
  socket_rig rig;
  rig.connect();
  std::string part(100, 'x');
  for (int i = 0; i < 4; ++i)
    rig.send(part, i == 3);
  REQUIRE(rig.owner->messages.size() == 1);
  CHECK(rig.owner->messages[0].size() == 400);
}

TEST_CASE("the frames of one burst are sent as one array") {
  socket_rig rig;
  rig.connect();
  for (auto text : {"1", "2", "3"})
    rig.owner->out->push(control(text));
  CHECK(rig.received.empty());
  rig.run();
  CHECK(rig.received == std::vector<std::string>{"[1,2,3]"});
  CHECK(rig.io.counters().writes.get() == 1);
  CHECK(rig.io.counters().frames_out.get() == 3);
  rig.owner->out->push(control("4"));
  rig.run();
  CHECK(rig.received.back() == "4");
}

TEST_CASE("frames that were pushed before a close are sent first") {
  socket_rig rig;
  rig.connect();
  rig.owner->out->push(control("1"));
  rig.owner->out->close(close_code::going_away);
  rig.owner->out->push(control("2"));
  CHECK(rig.owner->closed == 0);
  rig.run();
  CHECK(rig.received == std::vector<std::string>{"1"});
  CHECK(rig.client->reason().code == 4000);
  CHECK(rig.owner->closed == 1);
  CHECK(rig.owner->code == close_code::going_away);
}

TEST_CASE(
  "frames that are sent in on_open reach the client, even before a close") {
  socket_rig rig;
  rig.owner->greet = [](frame_sink& out) {
    out.push(control("hi"));
    out.close(close_code::unauthorized);
  };
  rig.connect();
  CHECK(rig.received == std::vector<std::string>{"hi"});
  CHECK(rig.client->reason().code == 4101);
  CHECK(rig.owner->closed == 1);
}

TEST_CASE("a slow client gets a `heads` event for the messages it missed") {
  socket_rig rig;
  rig.connect();
  for (std::uint64_t seq = 1; seq <= 100; ++seq)
    rig.owner->out->push(message(seq, 4096));
  CHECK(rig.owner->out->waiting_bytes() <= limits::write_queue_bytes_max);
  rig.run();
  REQUIRE_FALSE(rig.received.empty());
  CHECK(rig.received.back() == R"({"ev":"heads","heads":{"g:1":100}})");
  CHECK(rig.io.counters().degraded.get() == 1);
  CHECK(rig.owner->out->waiting_bytes() == 0);
}

TEST_CASE("reading pauses while the client does not read its answers") {
  socket_rig rig;
  rig.connect();
  rig.owner->reply = [](frame_sink& out, std::string_view) {
    out.push(control(std::string(limits::write_queue_pause_bytes + 1, '1')));
  };
  rig.send("a");
  rig.send("b");
  // Nothing is lost: the server resumes reading once its responses are sent.
  CHECK(rig.owner->messages == std::vector<std::string>{"a", "b"});
  CHECK(rig.received.size() == 2);
}

TEST_CASE("messages beyond the owner's limit stay in the socket") {
  socket_rig rig;
  rig.connect();
  rig.owner->out->set_read_limit(1);
  for (const auto* text : {"a", "b", "c"})
    rig.send(text);
  CHECK(rig.owner->messages.size() == 1);
  rig.owner->out->set_read_limit(2);
  rig.run();
  CHECK(rig.owner->messages == std::vector<std::string>{"a", "b"});
  rig.owner->out->close(close_code::going_away);
  rig.run();
  CHECK(rig.owner->code == close_code::going_away);
}

TEST_CASE("a binary frame closes with 1003") {
  socket_rig rig;
  rig.connect();
  rig.client->binary(true);
  rig.send("x");
  CHECK(rig.owner->messages.empty());
  CHECK(rig.client->reason().code == 1003);
  CHECK(rig.owner->code == close_code::unsupported_data);
}

TEST_CASE("a message above the size limit closes with 1009") {
  socket_rig rig;
  rig.connect();
  rig.send(std::string(limits::frame_bytes_max + 1, 'x'));
  CHECK(rig.owner->messages.empty());
  CHECK(rig.client->reason().code == 1009);
  CHECK(rig.owner->code == close_code::too_big);
  CHECK(rig.owner->closed == 1);
}

TEST_CASE("text that is not UTF-8 closes with 1007") {
  socket_rig rig;
  rig.connect();
  rig.send("\xC3(");
  CHECK(rig.owner->messages.empty());
  CHECK(rig.owner->code == close_code::bad_payload);
  CHECK(rig.owner->closed == 1);
}

TEST_CASE("a session without hello ends after 10 s") {
  socket_rig rig;
  rig.connect();
  rig.advance(9'000);
  CHECK(rig.owner->closed == 0);
  rig.advance(2'000);
  CHECK(rig.client->reason().code == 4100);
  CHECK(rig.owner->code == close_code::hello_timeout);
}

TEST_CASE(
  "a session ends when its token expires, unless the token is renewed") {
  socket_rig rig;
  rig.connect();
  rig.owner->out->identified(std::chrono::seconds{5});
  rig.advance(3'000);
  rig.owner->out->identified(std::chrono::seconds{10});
  rig.advance(8'000);
  CHECK(rig.owner->closed == 0);
  rig.advance(3'000);
  CHECK(rig.client->reason().code == 4101);
  CHECK(rig.owner->code == close_code::unauthorized);
}

TEST_CASE("an idle client that answers pings stays connected") {
  socket_rig rig;
  int pings = 0;
  rig.connect();
  rig.owner->out->identified(std::chrono::hours{1});
  rig.client->control_callback(
    [&](boost::beast::websocket::frame_type kind, auto) {
      pings += kind == boost::beast::websocket::frame_type::ping ? 1 : 0;
    });
  for (int i = 0; i < 300; ++i)
    rig.advance(1'000);
  CHECK(pings >= 10);
  CHECK(rig.owner->closed == 0);
}

TEST_CASE("a client that reads nothing is closed by the ping timeout") {
  socket_rig rig;
  rig.send_raw(upgrade); // this client never reads
  REQUIRE(rig.owner->opened == 1);
  rig.owner->out->identified(std::chrono::hours{1});
  for (int i = 0; i < 100; ++i)
    rig.advance(1'000);
  CHECK(rig.owner->closed == 1);
  CHECK(rig.owner->code == close_code::ping_timeout);
}

TEST_CASE("an invalid frame during a close has no effect") {
  socket_rig rig;
  rig.send_raw(upgrade);
  REQUIRE(rig.owner->opened == 1);
  const std::weak_ptr<frame_sink> connection = rig.owner->out;
  // Send a part of a masked frame, so that the server waits for the rest.
  rig.send_raw(std::string_view{"\x81\x8A\0\0\0\0abc", 9});
  rig.owner->out->close(close_code::abusive);
  rig.run();
  rig.send_raw("\xC3(34567"); // not UTF-8
  for (int i = 0; i < 10; ++i)
    rig.advance(1'000);
  CHECK(rig.owner->closed == 1);
  CHECK(rig.owner->code == close_code::abusive);
  CHECK(connection.expired());
}

TEST_CASE("a client that disappears ends the session") {
  socket_rig rig;
  rig.connect();
  rig.client->next_layer().close();
  rig.run();
  CHECK(rig.owner->closed == 1);
  CHECK(rig.owner->code == close_code::internal);
}

TEST_CASE("stopping the I/O thread closes the session as going_away") {
  socket_rig rig;
  rig.connect();
  rig.owner->out->push(control("1"));
  rig.io.shutdown();
  CHECK(rig.owner->closed == 1);
  CHECK(rig.owner->code == close_code::going_away);
  CHECK(rig.gauge.open() == 0);
}

TEST_CASE("a frame sink without its session does nothing") {
  socket_rig rig;
  rig.connect();
  auto out = rig.owner->out;
  out->close(close_code::going_away);
  rig.run();
  REQUIRE(rig.owner->closed == 1);
  out->push(control("late"));
  out->close(close_code::normal);
  rig.run();
  CHECK(rig.owner->closed == 1);
}

TEST_CASE(
  "the owner is notified of the close once, whichever operation fails") {
  bool clean = false;
  std::size_t step = 1;
  for (; !clean; ++step) {
    REQUIRE(step < 200);
    INFO("operation ", step);
    socket_rig rig{step};
    rig.owner->greet = [](frame_sink& out) {
      out.identified(std::chrono::hours{1});
      out.push(control("1"));
      out.push(message(1, 300));
    };
    rig.owner->reply
      = [](frame_sink& out, std::string_view) { out.push(control("2")); };
    rig.connect();
    for (auto text : {"a", "bb"})
      if (rig.handshake && !*rig.handshake)
        rig.send(text);
    rig.advance(26'000);
    if (rig.owner->out)
      rig.owner->out->close(close_code::going_away);
    rig.run();
    for (int i = 0; i < 10; ++i)
      rig.advance(1'000);
    CHECK(rig.owner->closed == rig.accepts);
    CHECK(rig.owner->opened <= 1);
    CHECK(rig.owner->out == nullptr);
    CHECK(rig.gauge.open() == 0);
    // The loop ends with the first run that needs fewer than `step` operations,
    // so that none fails.
    clean = rig.received.size() >= 3 && rig.owner->messages.size() == 2
            && rig.client->reason().code == 4000;
  }
  CHECK(step > 6);
}

} // namespace caucus::net::ws_connection_test
