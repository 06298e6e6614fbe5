// Tests batching, flow control and acknowledgements on a connected cluster
// link.
#include "actors/cluster/link/link_connection.hpp"
#include "actors/services/dropped_frames.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace caucus::link_connection_test {
namespace {

constexpr mono_ms start_ms = 1000;

/// Sends full batches until the cluster link's flow control window is full.
void fill_window(link_connection& link) {
  for (std::size_t i = 0; i < limits::link_batches_in_flight_max; ++i) {
    link.add(10);
    REQUIRE(link.batch_due());
    REQUIRE(link.next_batch() == i + 1);
  }
}

TEST_CASE("an empty session has nothing to send") {
  link_connection link{1, start_ms};
  CHECK_FALSE(link.batch_due());
  CHECK_FALSE(link.ack());
  CHECK(link.waiting_bytes() == 0);
}

TEST_CASE("an item is sent immediately while few batches are unacknowledged") {
  link_connection link{1, start_ms};
  link.add(10);
  CHECK(link.batch_due());
  CHECK(link.next_batch() == 1);
  CHECK_FALSE(link.batch_due());
  CHECK(link.waiting_bytes() == 10);
}

TEST_CASE("items are collected while many batches are unacknowledged") {
  link_connection link{1, start_ms};
  fill_window(link);
  link.add(10);
  CHECK_FALSE(link.batch_due());
  CHECK(link.taken(1));
  CHECK(link.batch_due());
}

TEST_CASE("a full batch is always sent immediately") {
  link_connection link{1, start_ms};
  fill_window(link);
  for (std::size_t i = 0; i < limits::link_batch_items_max; ++i)
    link.add(1);
  CHECK(link.batch_due());
  (void)link.next_batch();
  link.add(limits::link_batch_bytes_max);
  CHECK(link.batch_full());
}

TEST_CASE("credit is limited in bytes and returns with acknowledgements") {
  link_connection link{1, start_ms};
  link.add(limits::link_credit_bytes);
  CHECK_FALSE(link.has_credit());
  CHECK_FALSE(link.overrun());
  const auto seq = link.next_batch();
  CHECK_FALSE(link.has_credit());
  CHECK(link.taken(seq));
  CHECK(link.has_credit());
  CHECK(link.waiting_bytes() == 0);
}

TEST_CASE("a link is overrun above its hard byte limit") {
  link_connection link{1, start_ms};
  link.add(limits::link_bytes_hard);
  CHECK_FALSE(link.overrun());
  link.add(1);
  CHECK(link.overrun());
}

TEST_CASE("one acknowledgement covers all earlier batches") {
  link_connection link{1, start_ms};
  fill_window(link);
  CHECK(link.taken(limits::link_batches_in_flight_max));
  CHECK(link.waiting_bytes() == 0);
  CHECK(link.taken(1)); // a stale acknowledgement changes nothing
  CHECK_FALSE(link.taken(limits::link_batches_in_flight_max + 1));
}

TEST_CASE("a batch out of sequence is refused") {
  link_connection link{1, start_ms};
  CHECK_FALSE(link.arrived(2));
  CHECK(link.arrived(1));
  CHECK_FALSE(link.arrived(1));
  CHECK(link.arrived(2));
}

TEST_CASE("batches are acknowledged after half the window or many bytes") {
  link_connection link{1, start_ms};
  std::uint64_t seq = 0;
  while (seq < limits::link_batches_in_flight_max / 2) {
    CHECK_FALSE(link.ack());
    CHECK(link.arrived(++seq, 100));
  }
  CHECK(link.ack() == seq);
  CHECK_FALSE(link.ack());
  CHECK(link.arrived(++seq, limits::link_batch_bytes_max));
  CHECK(link.ack() == seq);
}

TEST_CASE("a link that sends batches too needs no separate acknowledgements") {
  link_connection link{1, start_ms};
  for (std::uint64_t seq = 1; seq <= limits::link_batches_in_flight_max;
       ++seq) {
    CHECK(link.arrived(seq, limits::link_batch_bytes_max / 2));
    CHECK_FALSE(link.ack());
    CHECK(link.ack_now() == seq);
    CHECK(link.ack_now() == 0);
  }
}

TEST_CASE("a peer counts as dead only after the full timeout") {
  using std::chrono::milliseconds;
  const auto patience = milliseconds{limits::link_timeout}.count();
  link_connection link{1, start_ms};
  CHECK_FALSE(link.dead(start_ms + patience - 1));
  CHECK(link.dead(start_ms + patience));
  link.heard(start_ms + patience - 1);
  CHECK_FALSE(link.dead(start_ms + patience));
}

TEST_CASE("an answer reaches its caller once") {
  link_requests<std::string> requests;
  const auto first = requests.add("ann");
  const auto second = requests.add("bob");
  CHECK(requests.take(second) == "bob");
  CHECK_FALSE(requests.take(second));
  CHECK_FALSE(requests.take(99));
  CHECK(requests.take(first) == "ann");
}

TEST_CASE("a broken link distinguishes sent requests from unsent ones") {
  link_requests<std::string> requests;
  (void)requests.add("gone");
  requests.all_sent();
  (void)requests.add("here");
  const auto left = requests.take_all();
  CHECK(left.sent == std::vector<std::string>{"gone"});
  CHECK(left.unsent == std::vector<std::string>{"here"});
  CHECK(requests.size() == 0);
  CHECK(requests.add("next epoch") == 1);
}

TEST_CASE("cancelled requests get no answer") {
  link_requests<int> requests;
  const auto first = requests.add(3);
  const auto second = requests.add(4);
  (void)requests.add(3);
  const auto taken = requests.take_if([](int x) { return x == 3; });
  CHECK(taken == std::vector{3, 3});
  CHECK(requests.size() == 1);
  CHECK_FALSE(requests.take(first));
  CHECK(requests.take(second) == 4);
}

TEST_CASE("the number of unanswered requests is limited") {
  link_requests<int> requests;
  for (std::size_t i = 0; i < limits::link_requests_max; ++i) {
    CHECK_FALSE(requests.full());
    (void)requests.add(0);
  }
  CHECK(requests.full());
}

fan_out frame_of(const std::string& conv, std::uint64_t seq,
                 std::vector<user_id> users) {
  fan_out result;
  result.users = std::make_shared<const std::vector<user_id>>(std::move(users));
  result.content.outgoing
    = {std::make_shared<const std::string>("x"), net::traffic::message,
       conv_id{conv}, message_seq{seq}};
  return result;
}

TEST_CASE("dropped frames are replaced by the latest seq") {
  dropped_frames heads;
  CHECK(heads.dropped(frame_of("g:1", 4, {user_id{"bob"}})));
  CHECK(heads.dropped(frame_of("g:1", 5, {user_id{"ann"}, user_id{"bob"}})));
  CHECK(heads.dropped(frame_of("g:1", 3, {user_id{"eve"}})));
  const auto all = heads.take_all();
  REQUIRE(all.size() == 1);
  CHECK(all[0].content.outgoing.seq == message_seq{5});
  CHECK(*all[0].users
        == std::vector{user_id{"ann"}, user_id{"bob"}, user_id{"eve"}});
  CHECK(heads.empty());
}

TEST_CASE("a large group's `heads` keep its recipient list if no other group "
          "is affected") {
  dropped_frames heads;
  const auto all = frame_of("g:1", 4, {user_id{"ann"}, user_id{"bob"}});
  CHECK(heads.dropped(all));
  CHECK(heads.dropped(frame_of("g:1", 5, {user_id{"bob"}})));
  CHECK(heads.take_all().at(0).users == all.users);
}

TEST_CASE("`heads` replaces neither a typing event nor a control frame") {
  dropped_frames heads;
  auto broadcast = frame_of("", 0, {user_id{"bob"}});
  broadcast.content.outgoing.kind = net::traffic::ephemeral;
  broadcast.is_typing = true;
  CHECK(heads.dropped(broadcast));
  CHECK(heads.empty());
  broadcast.content.outgoing.kind = net::traffic::control;
  CHECK_FALSE(heads.dropped(broadcast));
}

TEST_CASE("a dropped receipt is replaced by `heads`, so that clients sync") {
  dropped_frames heads;
  auto mark = frame_of("g:1", 0, {user_id{"bob"}});
  mark.content.outgoing.kind = net::traffic::ephemeral;
  CHECK(heads.dropped(mark));
  CHECK(heads.take_all().at(0).users == mark.users);
}

TEST_CASE("the number of pending `heads` entries is limited") {
  dropped_frames heads;
  for (std::size_t i = 0; i < limits::link_heads_max; ++i)
    REQUIRE(heads.dropped(frame_of("g:" + std::to_string(i), 1, {})));
  CHECK_FALSE(heads.dropped(frame_of("g:one more", 1, {})));
  // A conversation that is already tracked is accepted even at the limit.
  CHECK(heads.dropped(frame_of("g:7", 2, {})));
}

} // namespace
TEST_CASE("a node with little memory has a smaller flow control window") {
  link_connection link{1, start_ms, 10};
  link.add(limits::link_credit_bytes / 4);
  CHECK_FALSE(link.has_credit());
  link.add(limits::link_item_bytes_max);
  CHECK_FALSE(link.overrun());
}

TEST_CASE("all links of a node share one memory limit") {
  const auto pool = std::make_shared<memory_pool>();
  pool->size = limits::link_bytes_hard;
  const auto send = [](link_connection& link, std::size_t bytes) {
    link.add(bytes);
    (void)link.next_batch();
  };
  link_connection healthy{1, start_ms, 100, pool};
  {
    link_connection stalled{1, start_ms, 100, pool};
    send(stalled, pool->size);
    CHECK_FALSE(stalled.overrun());
    CHECK(healthy.has_credit());
    send(healthy, limits::link_credit_bytes_min);
    CHECK_FALSE(healthy.has_credit());
    CHECK_FALSE(healthy.overrun());
    CHECK(stalled.overrun());
  }
  CHECK(healthy.has_credit());
  CHECK(healthy.taken(1));
  CHECK(pool->used.load() == 0);
}

} // namespace caucus::link_connection_test
