// Tests how the load generator reads and writes WebSocket frames.
#include "apps/caucus/load/frames.hpp"

#include <doctest/doctest.h>

#include <random>

namespace ws_codec_test {

using namespace caucus::cli;

namespace {

/// Returns a WebSocket frame as a server sends it, without a mask.
std::string server_frame(char first, std::string_view head,
                         std::string_view payload) {
  return first + std::string{head} + std::string{payload};
}

} // namespace

TEST_CASE(
  "complete frames are removed from the buffer, and half a frame stays") {
  const auto text = server_frame('\x81', "\x02", "hi")
                    + server_frame('\x89', std::string_view{"\0", 1}, "")
                    + server_frame('\x81', "\x05", "hal");
  std::string_view bytes = text;
  ws_frame frame;
  REQUIRE(take_frame(bytes, frame) == ws_next::frame);
  CHECK(frame.op == ws_op::text);
  CHECK(frame.last);
  CHECK(frame.payload == "hi");
  REQUIRE(take_frame(bytes, frame) == ws_next::frame);
  CHECK(frame.op == ws_op::ping);
  CHECK(take_frame(bytes, frame) == ws_next::incomplete);
  CHECK(bytes.size() == 5);
}

TEST_CASE("lengths of two and of eight bytes are supported") {
  const std::string body(70'000, 'x');
  const auto medium = server_frame('\x02', std::string_view{"\x7E\x01\x2C", 3},
                                   body.substr(0, 300));
  const auto large = server_frame(
    '\x80', std::string_view{"\x7F\0\0\0\0\0\x01\x11\x70", 9}, body);
  ws_frame frame;
  std::string_view bytes = medium;
  REQUIRE(take_frame(bytes, frame) == ws_next::frame);
  CHECK_FALSE(frame.last);
  CHECK(frame.payload.size() == 300);
  bytes = large;
  REQUIRE(take_frame(bytes, frame) == ws_next::frame);
  CHECK(frame.op == ws_op::more);
  CHECK(frame.payload == body);
}

TEST_CASE("a frame that no server may send is refused as early as possible") {
  ws_frame frame;
  for (const auto* text :
       {"\x81\x85", "\xC1\x05", "\x81\x7F\x7F\x01\x01\x01\x01\x01\x01\x01"}) {
    std::string_view bytes = text;
    CHECK(take_frame(bytes, frame) == ws_next::broken);
  }
}

TEST_CASE("a client's frame is masked with zeros") {
  std::string out;
  append_frame(out, ws_op::text, "hi");
  CHECK(out == std::string{"\x81\x82\0\0\0\0hi", 8});
  out.clear();
  append_frame(out, ws_op::binary, std::string(300, 'x'));
  CHECK(out.substr(0, 4) == "\x82\xFE\x01\x2C");
  CHECK(out.size() == 308);
  out.clear();
  append_frame(out, ws_op::text, std::string(70'000, 'x'));
  CHECK(out.substr(0, 10)
        == (std::string_view{"\x81\xFF\0\0\0\0\0\x01\x11\x70", 10}));
}

TEST_CASE("frames of random bytes stay inside the buffer, and reading ends") {
  std::mt19937 random{7};
  for (int round = 0; round < 2000; ++round) {
    std::string text(random() % 40, '\0');
    for (auto& each : text)
      each = static_cast<char>(random() % (random() % 2 == 0 ? 4 : 256));
    std::string_view bytes = text;
    ws_frame frame;
    for (auto before = bytes.size(); take_frame(bytes, frame) == ws_next::frame;
         before = bytes.size()) {
      CHECK(bytes.size() < before);
      CHECK(frame.payload.size() + 2 <= before);
    }
    CHECK(bytes == std::string_view{text}.substr(text.size() - bytes.size()));
  }
}

} // namespace ws_codec_test
