// Tests WebSocket connections with the subprotocol `caucus.v1.cbor`.
#include "net/protocol/frame_codec.hpp"
#include "support/encoding/cbor.hpp"
#include "tests/net/socket/socket_rig.hpp"

#include <doctest/doctest.h>

#include <variant>

namespace caucus::net::ws_cbor_test {

using test::control;
using test::message;
using test::socket_rig;

TEST_CASE("a CBOR session sends and receives binary messages") {
  socket_rig rig;
  rig.connect("caucus.v1.cbor");
  rig.client->binary(true);
  rig.send("\xA0");
  CHECK(rig.owner->messages == std::vector<std::string>{"\xA0"});
  rig.owner->out->push(control("{}"));
  rig.run();
  CHECK(rig.client->got_binary());
  for (auto text : {"1", R"({"a":[]})", "\"b\""})
    rig.owner->out->push(control(text));
  rig.run();
  CHECK(rig.received
        == std::vector<std::string>{"\xA0", "\x83\x01\xA1\x61"
                                            "a\x80\x61"
                                            "b"});
}

TEST_CASE("a text message in a CBOR session closes it with 1003") {
  socket_rig rig;
  rig.connect("caucus.v1.cbor");
  rig.send("{}");
  CHECK(rig.owner->messages.empty());
  CHECK(rig.client->reason().code == 1003);
}

TEST_CASE("a binary message is never read as JSON") {
  socket_rig rig;
  rig.connect("caucus.v1.cbor");
  rig.client->binary(true);
  for (auto text : {R"({"op":"conv.list"})", "", "\xC1\xA0"}) {
    rig.send(text);
    const auto read = decode_frame(rig.owner->messages.back());
    REQUIRE(read.size() == 1);
    CHECK(std::get<frame::bad_command>(read[0]).text == "invalid CBOR");
  }
}

TEST_CASE("a slow CBOR client gets its `heads` event in CBOR") {
  socket_rig rig;
  rig.connect("caucus.v1.cbor");
  for (std::uint64_t seq = 1; seq <= 100; ++seq)
    rig.owner->out->push(message(seq, 4096));
  rig.run();
  REQUIRE_FALSE(rig.received.empty());
  CHECK(rig.received.back()
        == json_to_cbor(R"({"ev":"heads","heads":{"g:1":100}})"));
}

} // namespace caucus::net::ws_cbor_test
