// Tests a cluster link whose peer sends invalid messages or stays silent.
#include "actors/cluster/link/link_items.hpp"
#include "tests/fixtures/cluster/link_pair.hpp"

#include <doctest/doctest.h>

namespace caucus::test::link_peer_test {
namespace {

std::string mails(std::uint64_t n) {
  link_items_writer writer;
  for (std::uint64_t i = 0; i < n; ++i)
    writer.add(link_item_kind::post, 0,
               caf::make_message(raft_mail{shard_id{1}, {}, {}, "x"}));
  return writer.take();
}

TEST_CASE_FIXTURE(rude_peer,
                  "a silent peer counts as down after three seconds") {
  REQUIRE(to_b());
  advance(limits::link_timeout);
  CHECK_FALSE(to_b());
  CHECK(said->all<link_ping>().size() >= 4);
  CHECK(said->all<link_bye>().size() == 1);
}

TEST_CASE_FIXTURE(rude_peer,
                  "a silent peer is suspected early only on a calm link") {
  using namespace std::chrono_literals;
  auto round_trip = 1ms;
  SUBCASE("in one data centre") {}
  SUBCASE("across a wide area") {
    round_trip = 30ms;
  }
  for (auto time = 0ms; time < 2 * limits::link_calm_time;
       time += limits::link_ping_interval) {
    advance(limits::link_ping_interval);
    const auto sent = said->all<link_ping>().back().timing.value().sent_us;
    tell(near_end(), link_ping{1, 0, {{1, sent - in_us(round_trip), 5}}});
    run();
  }
  const auto latency = a.services->status.link_latencies.get().at(node_id{1});
  CHECK(latency.round_trip_us == in_us(round_trip));
  CHECK(latency.peer_round_trip_us == 5);
  advance(limits::link_silence - 1ms);
  CHECK(a.got->all<peer_suspected>().empty());
  advance(1ms);
  CHECK(a.got->all<peer_suspected>().size()
        == (round_trip == 1ms ? limits::raft_group_count : 0U));
}

TEST_CASE_FIXTURE(rude_peer, "a few acknowledgements cover many batches") {
  for (std::uint64_t seq = 1; seq <= 10; ++seq)
    tell(near_end(), link_batch{1, seq, mails(10)});
  run();
  CHECK(a.got->all<raft_mail>().size() == 100);
  const auto acks = said->all<link_ack>();
  REQUIRE(acks.size() == 2);
  CHECK(acks[1].seq == limits::link_batches_in_flight_max);
}

TEST_CASE_FIXTURE(rude_peer, "a repeated or lost batch ends the link") {
  tell(near_end(), link_batch{1, 1, mails(1)});
  run();
  SUBCASE("repeated") {
    tell(near_end(), link_batch{1, 1, mails(1)});
  }
  SUBCASE("lost") {
    tell(near_end(), link_batch{1, 3, mails(1)});
  }
  run();
  CHECK_FALSE(to_b());
  CHECK(a.got->all<raft_mail>().size() == 1);
}

TEST_CASE_FIXTURE(rude_peer,
                  "malformed, oversized or unexpected messages end the link") {
  SUBCASE("random bytes") {
    tell(near_end(), link_batch{1, 1, std::string(100, '\xff')});
  }
  SUBCASE("truncated") {
    auto items = mails(2);
    items.pop_back();
    tell(near_end(), link_batch{1, 1, items});
  }
  SUBCASE("too large") {
    tell(near_end(),
         link_batch{1, 1, std::string(limits::link_batch_bytes_hard + 1, ' ')});
  }
  SUBCASE("an acknowledgement of a batch that was never sent") {
    tell(near_end(), link_ack{1, 5});
  }
  SUBCASE("a request without a number") {
    link_items_writer writer;
    writer.add(link_item_kind::request, 0, caf::make_message(call("g:1")));
    tell(near_end(), link_batch{1, 1, writer.take()});
  }
  run();
  CHECK_FALSE(to_b());
}

TEST_CASE_FIXTURE(rude_peer, "messages of another epoch are ignored") {
  tell(near_end(), link_batch{9, 1, mails(1)});
  tell(near_end(), link_ack{9, 5});
  tell(near_end(), link_bye{9});
  run();
  CHECK(to_b());
  CHECK(a.got->all<raft_mail>().empty());
}

TEST_CASE_FIXTURE(rude_peer,
                  "a new hello restarts the link, and reports down and up") {
  hello(2);
  REQUIRE(to_b());
  const auto seen = a.got->all<link_changed>("router");
  REQUIRE(seen.size() == 3);
  CHECK(seen[0].up);
  CHECK_FALSE(seen[1].up);
  CHECK(seen[2].up);
  tell(near_end(), link_batch{2, 1, mails(1)});
  run();
  CHECK(a.got->all<raft_mail>().size() == 1);
}

TEST_CASE_FIXTURE(rude_peer, "an answer from an earlier epoch is not sent") {
  link_items_writer writer;
  writer.add(link_item_kind::request, 5, caf::make_message(call("g:1")));
  tell(near_end(), link_batch{1, 1, writer.take()});
  run(); // the shard holds the request, and drops it when killed
  hello(2);
  for (const auto& shard : a.services->actors.shards)
    kill(shard);
  for (const auto& batch : said->all<link_batch>())
    // No response is sent over the reconnected link (epoch 2).
    CHECK(batch.epoch == 1);
}

TEST_CASE_FIXTURE(
  rude_peer, "without credit, requests are refused, but Raft messages wait") {
  const std::string big(limits::link_batch_bytes_max, 'x');
  const auto mail = raft_mail{shard_id{1}, {}, {}, big};
  for (std::size_t n = 0; n < 40; ++n)
    tell(to_b(), mail);
  run();
  const auto sent = said->all<link_batch>().size();
  CHECK(sent == limits::link_credit_bytes / limits::link_batch_bytes_max);
  const auto reply = ask<frame::reply>(to_b(), call("g:1"));
  REQUIRE_FALSE(reply);
  CHECK(to_errc(reply.error()) == errc::unavailable);
  tell(near_end(), link_ack{1, sent}); // acknowledges all batches
  tell(to_b(), mail);
  run();
  CHECK(said->all<link_batch>().size() == sent + 1);
}

TEST_CASE_FIXTURE(
  rude_peer,
  "frames dropped for lack of credit are replaced by a `heads` event") {
  const raft_mail mail{
    shard_id{1}, {}, {}, std::string(limits::link_batch_bytes_max, 'x')};
  for (std::size_t n = 0; n < 40; ++n)
    tell(to_b(), mail);
  fan_out broadcast;
  broadcast.users
    = std::make_shared<const std::vector<user_id>>(std::vector{user_id{"ann"}});
  broadcast.content.outgoing
    = {std::make_shared<const std::string>("lost"), net::traffic::message,
       conv_id{"g:1"}, message_seq{4}};
  tell(to_b(), broadcast);
  run();
  const auto sent = said->all<link_batch>().size();
  tell(near_end(), link_ack{1, sent});
  run();
  const auto batches = said->all<link_batch>();
  REQUIRE(batches.size() == sent + 1);
  link_items_reader items{batches.back().items};
  link_item item;
  REQUIRE(items.next(item));
  REQUIRE(item.message.match_elements<fan_out>());
  const auto& late = item.message.get_as<fan_out>(0);
  CHECK(late.content.outgoing.seq == message_seq{4});
  CHECK(late.content.outgoing.frame->find("heads") != std::string::npos);
  CHECK(*late.users == *broadcast.users);
}

TEST_CASE_FIXTURE(rude_peer,
                  "leaving a group and presence are reported without credit") {
  const raft_mail mail{
    shard_id{1}, {}, {}, std::string(limits::link_batch_bytes_max, 'x')};
  for (std::size_t n = 0; n < 40; ++n)
    tell(to_b(), mail);
  fan_out broadcast;
  broadcast.users
    = std::make_shared<const std::vector<user_id>>(std::vector{user_id{"ann"}});
  broadcast.content.outgoing
    = {std::make_shared<const std::string>("bye"), net::traffic::message,
       conv_id{"g:1"}, message_seq{4}};
  SUBCASE("leaving a group") {
    broadcast.leaves = true;
  }
  SUBCASE("presence") {
    broadcast.content.outgoing.kind = net::traffic::ephemeral;
    broadcast.content.outgoing.conv = {};
  }
  tell(to_b(), broadcast);
  run();
  tell(near_end(), link_ack{1, said->all<link_batch>().size()});
  run();
  const auto batches = said->all<link_batch>();
  link_items_reader items{batches.back().items};
  link_item item;
  REQUIRE(items.next(item));
  REQUIRE(item.message.match_elements<fan_out>());
  CHECK(item.message.get_as<fan_out>(0).leaves == broadcast.leaves);
  CHECK(*item.message.get_as<fan_out>(0).content.outgoing.frame == "bye");
}

} // namespace
} // namespace caucus::test::link_peer_test
