// Tests the encoding of messages between replicas.
#include "cluster/raft/message.hpp"
#include "cluster/raft/raft_peer.hpp"
#include "support/bytes.hpp"

#include <doctest/doctest.h>

#include <random>
#include <string>
#include <vector>

using namespace caucus;
using namespace caucus::replication;

namespace caucus::test {

std::uint64_t seed(); // defined in tests/main.cpp; `--seed`, default 1

} // namespace caucus::test

namespace message_test {

namespace {

log_entry entry(std::uint64_t index, std::uint64_t term, std::string payload,
                entry_kind kind = entry_kind::command) {
  return {log_index{index}, log_term{term}, kind,
          std::make_shared<const std::string>(std::move(payload))};
}

std::string voters() {
  return encode_configuration({{replica_id{7}, true}, {replica_id{9}, false}});
}

message of_kind(replication::message_kind kind) {
  message message;
  message.kind = kind;
  message.term = log_term{5};
  message.index = log_index{10};
  if (kind != replication::message_kind::append_result)
    message.index_term = log_term{4};
  return message;
}

message append() {
  auto message = of_kind(replication::message_kind::append_entries);
  message.commit = log_index{9};
  message.entries = {entry(11, 4, std::string(300, 'a')),
                     entry(12, 5, voters(), entry_kind::change),
                     entry(13, 5, "", entry_kind::barrier)};
  return message;
}

message snapshot() {
  auto message = of_kind(replication::message_kind::install_snapshot);
  message.configuration = voters();
  message.configuration_index = log_index{3};
  return message;
}

message vote(replication::message_kind kind) {
  auto message = of_kind(kind);
  message.pre_vote = true;
  message.granted = kind == replication::message_kind::vote_result;
  message.disrupt_leader = kind == replication::message_kind::request_vote;
  return message;
}

std::vector<message> one_of_each() {
  auto rejected = of_kind(replication::message_kind::append_result);
  rejected.rejected = log_index{11};
  return {append(),
          rejected,
          vote(replication::message_kind::request_vote),
          vote(replication::message_kind::vote_result),
          snapshot(),
          of_kind(replication::message_kind::timeout_now)};
}

/// Adds the right checksum, so that the decoder looks at the fields.
std::string sealed(std::string bytes) {
  byte_writer{bytes}.u64(message_checksum(bytes));
  return bytes;
}

std::string unsealed(const message& message) {
  auto bytes = encode_message(message);
  bytes.resize(bytes.size() - 8);
  return bytes;
}

bool decodes(const message& message) {
  return decode_message(encode_message(message)).has_value();
}

std::string mutated(std::string bytes, std::mt19937_64& random) {
  auto changes = random() % 4;
  for (std::uint64_t i = 0; i < changes && !bytes.empty(); ++i) {
    auto at = random() % bytes.size();
    switch (random() % 4) {
      case 0: bytes.insert(at, 1, static_cast<char>(random())); break;
      case 1: bytes.resize(at); break;
      case 2: bytes[at] = static_cast<char>(0xff); break;
      default: bytes[at] = static_cast<char>(random()); break;
    }
  }
  return bytes;
}

} // namespace

TEST_CASE("every kind of message is the same after encoding and decoding") {
  for (const auto& message : one_of_each()) {
    auto bytes = encode_message(message);
    auto back = decode_message(bytes);
    REQUIRE(back.has_value());
    CHECK(encode_message(*back) == bytes);
    CHECK(back->kind == message.kind);
    CHECK(back->term == message.term);
    CHECK(back->index == message.index);
    CHECK(back->index_term == message.index_term);
    CHECK(back->commit == message.commit);
    CHECK(back->rejected == message.rejected);
    CHECK(back->granted == message.granted);
    CHECK(back->pre_vote == message.pre_vote);
    CHECK(back->disrupt_leader == message.disrupt_leader);
    CHECK(back->configuration == message.configuration);
    CHECK(back->configuration_index == message.configuration_index);
    REQUIRE(back->entries.size() == message.entries.size());
    for (std::size_t i = 0; i < message.entries.size(); ++i) {
      CHECK(back->entries[i].index == message.entries[i].index);
      CHECK(back->entries[i].term == message.entries[i].term);
      CHECK(back->entries[i].kind == message.entries[i].kind);
      CHECK(*back->entries[i].payload == *message.entries[i].payload);
    }
  }
}

TEST_CASE("any single wrong byte is detected") {
  for (const auto& message : one_of_each()) {
    auto bytes = encode_message(message);
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      auto wrong = bytes;
      wrong[i] = static_cast<char>(wrong[i] ^ 0x10);
      CHECK_FALSE(decode_message(wrong).has_value());
      CHECK_FALSE(decode_message(bytes.substr(0, i)).has_value());
    }
    CHECK_FALSE(decode_message(bytes + "x").has_value());
  }
}

TEST_CASE("a message of another version or kind is refused") {
  auto bytes = unsealed(of_kind(replication::message_kind::timeout_now));
  REQUIRE(decode_message(sealed(bytes)).has_value());
  for (char version : {0, 1, 3}) {
    auto other = bytes;
    other[0] = version;
    CHECK_FALSE(decode_message(sealed(other)).has_value());
  }
  for (char kind : {0, 7}) {
    auto other = bytes;
    other[1] = kind;
    CHECK_FALSE(decode_message(sealed(other)).has_value());
  }
}

TEST_CASE("a message that no correct server sends is refused") {
  auto message = append();
  SUBCASE("decreasing terms") {
    message.entries[1].term = log_term{3};
  }
  SUBCASE("an entry without a term") {
    message.entries[0].term = log_term{};
  }
  SUBCASE("an entry of a later term than the leader's") {
    message.entries[2].term = log_term{6};
  }
  SUBCASE("a leader without a term") {
    message.term = log_term{};
  }
  SUBCASE("a previous entry without a term") {
    message.index_term = log_term{};
  }
  SUBCASE("a term for index 0") {
    message.index = log_index{};
  }
  SUBCASE("an index that overflows") {
    message.index = log_index{~std::uint64_t{0}};
  }
  SUBCASE("an invalid configuration") {
    message.entries[1].payload = std::make_shared<const std::string>("xy");
  }
  SUBCASE("a snapshot without an index") {
    message = snapshot();
    message.index = log_index{};
  }
  SUBCASE("a snapshot with a configuration that is newer than it") {
    message = snapshot();
    message.configuration_index = log_index{11};
  }
  SUBCASE("a snapshot without members") {
    message = snapshot();
    message.configuration.clear();
  }
  CHECK_FALSE(decodes(message));
}

TEST_CASE(
  "random changes never crash the decoder, with or without a valid checksum") {
  std::mt19937_64 random{caucus::test::seed()};
  std::size_t read = 0;
  for (int round = 0; round < 20'000; ++round) {
    auto kinds = one_of_each();
    auto bytes = unsealed(kinds[random() % kinds.size()]);
    auto wrong = mutated(std::move(bytes), random);
    CHECK_FALSE(decode_message(wrong).has_value());
    if (auto message = decode_message(sealed(wrong))) {
      ++read; // still valid: it must survive a round trip
      CHECK(decode_message(encode_message(*message)).has_value());
    }
  }
  CHECK(read > 0);
}

TEST_CASE("malformed messages have no effect on a peer") {
  std::mt19937_64 random{caucus::test::seed()};
  peer_options options{replica_id{1}, 1, std::chrono::milliseconds{1000},
                       std::chrono::milliseconds{100}};
  raft_peer peer{options,
                 [](log_index, log_index) { return std::vector<log_entry>{}; }};
  peer.start({}, 0);
  for (int round = 0; round < 5'000; ++round) {
    auto kinds = one_of_each();
    auto bytes = encode_message(kinds[random() % kinds.size()]);
    auto wrong = mutated(bytes, random);
    if (wrong == bytes)
      continue;
    auto out = peer.receive(replica_id{2}, wrong, round);
    CHECK(out.messages.empty());
    CHECK_FALSE(out.state.has_value());
  }
}

TEST_CASE("only a message with a snapshot offers one") {
  for (const auto& message : one_of_each()) {
    auto offer = offered_snapshot(encode_message(message));
    CHECK(offer.has_value()
          == (message.kind == replication::message_kind::install_snapshot));
  }
  auto offer = offered_snapshot(encode_message(snapshot()));
  CHECK(*offer
        == snapshot_meta{log_index{10}, log_term{4}, voters(), log_index{3}});
  CHECK_FALSE(offered_snapshot("no message").has_value());
}

} // namespace message_test
