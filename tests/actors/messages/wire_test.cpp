// Tests the encoding of messages between nodes, with correct and wrong bytes.
#include "tests/fixtures/cluster/wire_samples.hpp"

#include <caf/all.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>
#include <doctest/doctest.h>

#include <optional>
#include <random>
#include <string>
#include <vector>

namespace caucus::wire_test {

using namespace caucus::test;

namespace {

caf::byte_buffer bytes_of(const caf::message& message) {
  caf::byte_buffer out;
  caf::binary_serializer sink{nullptr, out};
  REQUIRE(message.save(sink));
  return out;
}

std::optional<caf::message> read(const caf::byte_buffer& bytes) {
  caf::binary_deserializer source{nullptr, bytes.data(), bytes.size()};
  caf::message result;
  if (!result.load(source) || source.remaining() != 0)
    return {};
  return result;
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
  const auto& op = std::get<frame::msg_history>(history.op);
  CHECK(op.before == message_seq{4});
  CHECK_FALSE(op.after);
  CHECK(op.limit == 9);
  CHECK(op.seen == message_seq{7});
  CHECK(op.linearizable);
  const apply_result did{
    errc::conflict, true, message_seq{3}, message_id{4},   message_seq{5},
    message_seq{6}, 7,    node_id{8},     {user_id{"ann"}}};
  CHECK(cross(did) == did);
  CHECK(cross(std::vector{some_summary()})[0].conv == some_summary().conv);
  const auto page = std::get<frame::history_page>(cross(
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

TEST_CASE("a message that stays on its node can be neither written nor read") {
  caf::byte_buffer out;
  caf::binary_serializer sink{nullptr, out};
  CHECK_FALSE(caf::make_message(find_users{{user_id{"ann"}}}).save(sink));

  // The fields of read_users fit presence_query and find_users.
  auto bytes = bytes_of(caf::make_message(read_users{{user_id{"ann"}}}));
  REQUIRE(read(bytes));
  constexpr std::size_t type_at = 1; // after the number of values; big-endian
  const auto set_type = [&bytes](caf::type_id_t type) {
    bytes[type_at] = static_cast<caf::byte>(type >> 8);
    bytes[type_at + 1] = static_cast<caf::byte>(type);
  };
  set_type(caf::type_id_v<presence_query>);
  REQUIRE(read(bytes));
  set_type(caf::type_id_v<find_users>);
  CHECK_FALSE(read(bytes));
}

TEST_CASE("a missing frame arrives as an empty one, not as null") {
  const auto out = cross(fan_out{});
  REQUIRE(out.users);
  CHECK(out.users->empty());
  REQUIRE(out.content.outgoing.frame);
  CHECK(out.content.outgoing.frame->empty());
}

TEST_CASE("a message that is cut at any byte is refused") {
  for (const auto& message : everything()) {
    auto bytes = bytes_of(message);
    while (!bytes.empty()) {
      bytes.pop_back();
      CHECK_FALSE(read(bytes));
    }
  }
}

TEST_CASE("no flipped bit causes a huge allocation or a crash") {
  std::mt19937 rng{20};
  for (const auto& message : everything()) {
    const auto good = bytes_of(message);
    for (int round = 0; round < 300; ++round) {
      auto bad = good;
      for (int n = 0; n < 3; ++n)
        bad[rng() % bad.size()] = static_cast<caf::byte>(rng());
      if (auto result = read(bad)) // a valid message, though another one
        CHECK(bytes_of(*result).size() <= 8 * bad.size() + 64);
    }
  }
}

TEST_CASE("a list that claims four billion users is refused immediately") {
  auto bytes = bytes_of(caf::make_message(read_users{{}}));
  bytes.pop_back(); // its size: zero
  for (auto part : {0xff, 0xff, 0xff, 0xff, 0x0f})
    bytes.push_back(static_cast<caf::byte>(part));
  CHECK_FALSE(read(bytes));
}

TEST_CASE("an unknown kind is refused") {
  auto bytes = bytes_of(caf::make_message(some_fan_out()));
  const auto frame = bytes_of(caf::make_message(std::string{"frame"}));
  // The kind of traffic comes after the frame's five letters.
  for (std::size_t i = 0; i + 6 < bytes.size(); ++i)
    if (bytes[i] == caf::byte{'f'} && bytes[i + 4] == caf::byte{'e'}) {
      CHECK(bytes[i + 5] == caf::byte{1});
      bytes[i + 5] = caf::byte{9};
      break;
    }
  CHECK_FALSE(read(bytes));
}

} // namespace caucus::wire_test
