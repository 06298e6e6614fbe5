// Tests the encoding of messages between nodes, with valid and malformed input.
#include "actors/cluster/link/link_items.hpp"
#include "tests/fixtures/cluster/wire_samples.hpp"

#include <caf/all.hpp>
#include <caf/binary_serializer.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <random>
#include <string>
#include <vector>

namespace caucus::wire_test {

using namespace caucus::test;

namespace {

std::string bytes_of(const caf::message& message) {
  std::string out;
  REQUIRE(encode_link_message(message, out));
  return out;
}

std::optional<caf::message> read(const std::string& bytes) {
  return decode_link_message(bytes);
}

template <class T>
T cross(const T& message) {
  auto result = read(bytes_of(caf::make_message(message)));
  REQUIRE(result);
  REQUIRE(result->template match_elements<T>());
  return result->template get_as<T>(0);
}

} // namespace

TEST_CASE("a message is the same after it has crossed a link") {
  for (const auto& message : everything()) {
    const auto bytes = bytes_of(message);
    const auto again = read(bytes);
    REQUIRE(again);
    CHECK(again->types() == message.types());
    CHECK(bytes_of(*again) == bytes);
  }
}

TEST_CASE("fields of all kinds survive the link") {
  const auto out = cross(some_fan_out());
  REQUIRE(out.users);
  CHECK(*out.users == *some_fan_out().users);
  CHECK(*out.content.outgoing.frame == "frame");
  CHECK(out.content.outgoing.kind == net::traffic::message);
  CHECK(out.except == user_id{"eve"});
  CHECK(out.by.shard == shard_id{5});
  CHECK(out.by.term == log_term{6});
  CHECK(out.content.outgoing.topic == 9);
  CHECK(out.about.row.status == presence_status::away);
  CHECK(out.about.groups == std::vector{conv_id{"g:2"}});
  CHECK(out.leaves);
  CHECK(cross(some_map()) == some_map());
  const auto history = cross(call(frame::msg_history{
    conv_id{"g:1"}, message_seq{4}, {}, 9, message_seq{7}, true}));
  const auto& op = get<frame::msg_history>(history.op);
  CHECK(op.before == message_seq{4});
  CHECK_FALSE(op.after);
  CHECK(op.limit == 9);
  CHECK(op.seen == message_seq{7});
  CHECK(op.linearizable);
  const apply_result did{
    errc::conflict,
    true,
    7,
    true,
    "why",
    8,
    entry_result{some_entry(),
                 {some_summary().conv, {{user_id{"ann"}}}, {user_id{"bob"}}}}};
  CHECK(cross(did) == did);
  CHECK(cross(std::vector{some_summary()})[0].conv == some_summary().conv);
  const auto page = get<frame::history_page>(cross(
    frame::reply{frame::history_page{conv_id{"g:1"}, {some_entry()}, 1}}));
  CHECK(page.messages == std::vector{some_entry()});
  const membership_row link{
    conv_id{"g:1"}, conv_kind::group, user_id{}, 3, message_seq{4}, true};
  CHECK(cross(read_summaries{user_id{"ann"}, {link}}).memberships
        == std::vector{link});
  const std::vector users{
    user_row{user_id{"ann"}, "Ann", 1, 2, presence_status::away}};
  CHECK(cross(users) == users);
}

TEST_CASE("a message begins with its fixed id") {
  CHECK(bytes_of(caf::make_message(link_ack{1, 2}))
        == std::string{"\0\xcf\1\2", 4});
}

TEST_CASE("a message that stays on its node can be neither written nor read") {
  std::string out;
  CHECK_FALSE(
    encode_link_message(caf::make_message(find_users{{user_id{"ann"}}}), out));

  // presence_query has the same fields as read_users and find_users, so only
  // the type id has to change.
  auto bytes = bytes_of(caf::make_message(presence_query{{user_id{"ann"}}}));
  const auto set_type = [&bytes](caf::type_id_t type) {
    bytes[0] = static_cast<char>(type >> 8);
    bytes[1] = static_cast<char>(type);
  };
  set_type(caf::type_id_v<read_users>);
  REQUIRE(read(bytes));
  set_type(caf::type_id_v<find_users>);
  CHECK_FALSE(read(bytes));
}

TEST_CASE("CAF serialises only the messages that open and maintain a link") {
  caf::byte_buffer out;
  caf::binary_serializer sink{nullptr, out};
  CHECK(caf::make_message(link_ping{1}).save(sink));
  CHECK_FALSE(caf::make_message(some_fan_out()).save(sink));
}

TEST_CASE("a missing frame arrives as an empty one, not as null") {
  const auto out = cross(fan_out{});
  REQUIRE(out.users);
  CHECK(out.users->empty());
  REQUIRE(out.content.outgoing.frame);
  CHECK(out.content.outgoing.frame->empty());
}

TEST_CASE("an item that is cut at any byte is refused") {
  for (const auto& message : everything()) {
    link_items_writer writer;
    writer.add(link_item_kind::post, 0, message);
    auto bytes = writer.take();
    for (bytes.pop_back(); !bytes.empty(); bytes.pop_back()) {
      link_item item;
      CHECK_FALSE(link_items_reader{bytes}.next(item));
    }
  }
}

TEST_CASE("no flipped bit causes a huge allocation or a crash") {
  std::mt19937 rng{20};
  for (const auto& message : everything()) {
    const auto good = bytes_of(message);
    for (int round = 0; round < 300 && !good.empty(); ++round) {
      auto bad = good;
      for (int n = 0; n < 3; ++n)
        bad[rng() % bad.size()] = static_cast<char>(rng());
      // The bytes may form a different valid message.
      if (auto result = read(bad))
        CHECK(bytes_of(*result).size() <= 8 * bad.size() + 64);
    }
  }
}

TEST_CASE("a list that claims four billion users is refused immediately") {
  auto bytes = bytes_of(caf::make_message(presence_query{}));
  bytes.pop_back(); // removes the list's size, which is zero
  for (auto part : {0xff, 0xff, 0xff, 0xff, 0x0f})
    bytes.push_back(static_cast<char>(part));
  CHECK_FALSE(read(bytes));
}

TEST_CASE("an unknown kind is refused") {
  auto bytes = bytes_of(caf::make_message(some_fan_out()));
  // Corrupt the byte after the frame's text, which encodes its `traffic` enum.
  auto& kind = bytes.at(bytes.find("frame") + 5);
  REQUIRE(kind == 1);
  kind = 9;
  CHECK_FALSE(read(bytes));
}

} // namespace caucus::wire_test
