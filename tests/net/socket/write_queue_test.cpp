// Tests the queue of outgoing frames of a socket.
#include "model/limits.hpp"
#include "net/socket/write_queue.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace caucus::net::write_queue_test {

namespace {

using pushed = write_queue::pushed;

outgoing control(std::string text) {
  return {std::make_shared<const std::string>(std::move(text)),
          traffic::control,
          {},
          {}};
}

outgoing message(const char* conv, std::uint64_t seq, std::size_t size) {
  return {std::make_shared<const std::string>(size, 'm'), traffic::message,
          conv_id{conv}, message_seq{seq}};
}

outgoing event(std::string text, std::uint64_t topic) {
  return {std::make_shared<const std::string>(std::move(text)),
          traffic::ephemeral,
          {},
          {},
          topic};
}

outgoing ephemeral(std::size_t size) {
  return {
    std::make_shared<const std::string>(size, 'e'), traffic::ephemeral, {}, {}};
}

std::vector<std::string> take(write_queue& queue) {
  std::vector<shared_bytes> frames;
  queue.take(frames);
  std::vector<std::string> result;
  for (auto& frame : frames)
    result.push_back(*frame);
  return result;
}

std::vector<std::string> drain(write_queue& queue) {
  std::vector<std::string> result;
  while (!queue.empty()) {
    for (auto& frame : take(queue))
      result.push_back(std::move(frame));
    queue.written();
  }
  return result;
}

std::string sent(const std::vector<std::string>& frames, bool cbor = false) {
  std::vector<shared_bytes> shared;
  for (const auto& frame : frames)
    shared.push_back(std::make_shared<const std::string>(frame));
  std::string joined = "of an earlier message";
  std::vector<std::string_view> pieces{joined};
  join_frames(shared, cbor, joined, pieces);
  std::string result;
  for (const auto piece : pieces)
    result.append(piece);
  return result;
}

const auto credit = limits::write_queue_bytes_max;

} // namespace

TEST_CASE("frames are sent in order") {
  write_queue queue;
  CHECK(queue.empty());
  for (auto text : {"1", "2", "3"})
    CHECK(queue.push(control(text)) == pushed::queued);
  CHECK(queue.waiting_bytes() == 3);
  CHECK(drain(queue) == std::vector<std::string>{"1", "2", "3"});
  CHECK(queue.waiting_bytes() == 0);
}

TEST_CASE("bytes stay in the queue until they are written") {
  write_queue queue;
  queue.push(control("abc"));
  take(queue);
  CHECK(queue.waiting_bytes() == 3);
  queue.written();
  CHECK(queue.waiting_bytes() == 0);
}

TEST_CASE("one write has a limited number of frames and bytes") {
  write_queue queue;
  for (std::size_t i = 0; i < limits::coalesce_frames_max + 5; ++i)
    queue.push(control("x"));
  CHECK(take(queue).size() == limits::coalesce_frames_max);
  CHECK(take(queue).size() == 5);
  for (int i = 0; i < 3; ++i)
    queue.push(control(std::string(limits::coalesce_bytes_max / 2, 'x')));
  CHECK(take(queue).size() == 2);
  CHECK(take(queue).size() == 1);
  queue.push(control(std::string(limits::coalesce_bytes_max * 2, 'x')));
  CHECK(take(queue).size() == 1);
}

TEST_CASE("beyond the credit, only the latest seqs are kept, and they are sent "
          "at the end") {
  write_queue queue;
  CHECK(queue.push(message("g:1", 1, credit - 10)) == pushed::queued);
  CHECK(queue.push(message("g:1", 2, 20)) == pushed::degraded);
  CHECK(queue.push(message("g:1", 3, 1)) == pushed::degraded);
  CHECK(queue.push(message("g:0", 9, 1)) == pushed::degraded);
  CHECK(queue.degraded());
  auto frames = drain(queue);
  REQUIRE(frames.size() == 2);
  CHECK(
    nlohmann::json::parse(frames[1])
    == nlohmann::json{{"ev", "heads"}, {"heads", {{"g:0", 9}, {"g:1", 3}}}});
  CHECK_FALSE(queue.degraded());
  CHECK(queue.push(message("g:1", 4, 20)) == pushed::queued);
}

TEST_CASE("no message overtakes the `heads` event that replaces older ones") {
  write_queue queue;
  queue.push(message("g:1", 1, credit));
  queue.push(message("g:1", 2, 1));
  take(queue);
  queue.written();
  // The queue has space again, but the client has not been notified of the
  // dropped message 2 yet.
  CHECK(queue.push(message("g:1", 3, 1)) == pushed::degraded);
  auto frames = drain(queue);
  REQUIRE(frames.size() == 1);
  CHECK(frames[0] == R"({"ev":"heads","heads":{"g:1":3}})");
}

TEST_CASE("a seq in `heads` never decreases") {
  write_queue queue;
  queue.push(message("g:1", 1, credit));
  queue.push(message("g:1", 7, 1));
  queue.push(message("g:1", 5, 1));
  CHECK(drain(queue)[1] == R"({"ev":"heads","heads":{"g:1":7}})");
}

TEST_CASE(
  "beyond the credit, ephemeral frames are dropped, but answers are not") {
  write_queue queue;
  queue.push(message("g:1", 1, credit));
  CHECK(queue.push(ephemeral(1)) == pushed::dropped);
  CHECK(queue.push(control("reply")) == pushed::queued);
  CHECK(drain(queue).size() == 2);
}

TEST_CASE(
  "only the newest frame of each topic is kept, and sent after `heads`") {
  write_queue queue;
  CHECK(queue.push(event("before", 7)) == pushed::queued);
  CHECK(queue.push(message("g:1", 1, credit - 10)) == pushed::queued);
  CHECK(queue.push(event("ann is away", 7)) == pushed::latest);
  CHECK(queue.push(event("bob is away", 9)) == pushed::latest);
  CHECK(queue.push(message("g:1", 2, 1)) == pushed::degraded);
  CHECK(queue.push(event("ann is busy", 7)) == pushed::latest);
  const auto frames = drain(queue);
  REQUIRE(frames.size() == 5);
  CHECK(frames[2] == R"({"ev":"heads","heads":{"g:1":2}})");
  CHECK(frames[3] == "ann is busy");
  CHECK(frames[4] == "bob is away");
  CHECK(queue.waiting_bytes() == 0);
  CHECK(queue.push(event("ann is here", 7)) == pushed::queued);
}

TEST_CASE("the heads event is sent only if messages were dropped") {
  write_queue queue;
  queue.push(control(std::string(credit, 'x')));
  CHECK(queue.push(event("typing", 7)) == pushed::latest);
  const auto frames = drain(queue);
  REQUIRE(frames.size() == 2);
  CHECK(frames[1] == "typing");
}

TEST_CASE("the number of waiting ephemeral frames is limited") {
  write_queue queue;
  queue.push(control(std::string(credit, 'x')));
  for (std::uint64_t i = 1; i <= limits::write_queue_latest_max; ++i)
    REQUIRE(queue.push(event("x", i)) == pushed::latest);
  CHECK(queue.push(event("x", limits::write_queue_latest_max + 1))
        == pushed::dropped);
  CHECK(queue.push(event("y", 1)) == pushed::latest);
  CHECK(drain(queue).size() == 1 + limits::write_queue_latest_max);
}

TEST_CASE("a topic depends on the kind, the conversation and the user") {
  CHECK(topic_of("typing", "g:1", "ann") == topic_of("typing", "g:1", "ann"));
  CHECK(topic_of("typing", "g:1", "ann") != topic_of("typing", "g:1", "bob"));
  CHECK(topic_of("typing", "g:1", "ann") != topic_of("typing", "g:2", "ann"));
  CHECK(topic_of("typing", "g:1", "ann") != topic_of("mark", "g:1", "ann"));
  CHECK(topic_of("presence", "", "ann") != 0);
}

TEST_CASE("the number of conversations in `heads` is limited") {
  write_queue queue;
  queue.push(message("g:x", 1, credit));
  for (std::size_t i = 0; i < limits::write_queue_heads_max; ++i)
    REQUIRE(queue.push(message(std::to_string(i).c_str(), 1, 1))
            == pushed::degraded);
  CHECK(queue.push(message("one-more", 1, 1)) == pushed::overflow);
}

TEST_CASE("a cleared queue is empty") {
  write_queue queue;
  queue.push(message("g:1", 1, credit));
  queue.push(message("g:1", 2, 1));
  take(queue);
  queue.clear();
  CHECK(queue.empty());
  CHECK(queue.waiting_bytes() == 0);
}

TEST_CASE("pushing and taking in turn keeps the order") {
  write_queue queue;
  std::vector<std::string> out;
  int next = 0;
  for (int round = 0; round < 50; ++round) {
    for (int i = 0; i < 100; ++i)
      queue.push(control(std::to_string(next++)));
    for (auto& frame : take(queue))
      out.push_back(std::move(frame));
    queue.written();
  }
  for (auto& frame : drain(queue))
    out.push_back(std::move(frame));
  REQUIRE(out.size() == 5000);
  for (int i = 0; i < 5000; ++i)
    CHECK(out[static_cast<std::size_t>(i)] == std::to_string(i));
}

TEST_CASE("a single frame is sent unchanged, several are sent as one array") {
  CHECK(sent({"{}"}) == "{}");
  CHECK(sent({"1", "2", "3"}) == "[1,2,3]");
}

TEST_CASE("several CBOR frames are sent as one CBOR array") {
  CHECK(sent({"\xA0"}, true) == "\xA0");
  CHECK(sent({"\x01", "\x02"}, true) == "\x82\x01\x02");
  CHECK(sent(std::vector<std::string>(64, "\x01"), true)
        == "\x98\x40" + std::string(64, '\x01'));
  std::string large(large_frame_bytes, 'L');
  CHECK(sent({large, "\x01", large}, true) == "\x83" + large + "\x01" + large);
}

TEST_CASE("large frames are not copied into the array") {
  std::string large(large_frame_bytes, 'L');
  CHECK(sent({"1", large, "2", "3", large})
        == "[1," + large + ",2,3," + large + "]");
  CHECK(sent({large, large}) == "[" + large + "," + large + "]");
  const auto shared = std::make_shared<const std::string>(large);
  std::string joined;
  std::vector<std::string_view> pieces;
  join_frames({shared, shared}, false, joined, pieces);
  CHECK(pieces[1].data() == shared->data());
}

TEST_CASE("membership events follow a large reply, up to their reserve") {
  write_queue queue;
  auto removal = message("g:1", 7, limits::write_queue_membership_bytes / 2);
  removal.topic = membership_topic;
  for (int round = 0; round < 2; ++round) {
    queue.push(control(std::string(limits::write_queue_bytes_max, 'p')));
    for (int i = 0; i < 3; ++i)
      queue.push(removal);
    const auto frames = drain(queue);
    REQUIRE(frames.size() == 4);
    CHECK(frames[1] == *removal.frame);
    CHECK(frames[2] == *removal.frame);
    CHECK(nlohmann::json::parse(frames[3])["heads"]["g:1"] == 7);
  }
}

} // namespace caucus::net::write_queue_test
