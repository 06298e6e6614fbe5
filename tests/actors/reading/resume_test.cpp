// Tests `sync` with a cursor on a simulated cluster. At the end, each client's
// local state must equal the database, despite lost events and leader failures.
// CAUCUS_RESUME_SEEDS=500 runs more seeds.
#include "actors/services/dropped_frames.hpp"
#include "actors/services/messaging.hpp"
#include "auth/cursor_codec.hpp"
#include "model/conversations/conv_rules.hpp"
#include "model/conversations/sync_cursor.hpp"
#include "tests/fixtures/cluster/chat_cluster.hpp"
#include "tests/fixtures/fake_client.hpp"
#include "tests/fixtures/shard_names.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdlib>
#include <map>
#include <random>

namespace resume_test {

using namespace caucus;
using namespace std::chrono_literals;

/// A client's local copy of one conversation.
struct picture {
  frame::conv_summary row{};
  std::map<message_seq, conv_entry> messages{};
  std::map<user_id, mark_pair> marks{};
};

/// A client that uses live events only as a trigger to sync, so all of its
/// state comes from `sync`.
struct device {
  user_id user;
  std::map<conv_id, picture> known{};
  frame::sync request{};
  bool is_online = true;
  bool must_sync = true;
  bool is_waiting = false;
};

struct world : test::chat_cluster {
  explicit world(std::uint32_t seed = 1) : chat_cluster(seed), random(seed) {
    advance(5s);
    for (std::uint16_t i = 0; i < shard_count; ++i) {
      users.push_back(test::user_in(shard_id{i}, 0));
      commit(shard_id{i}, create_user{users.back(), "name", "hash", 1});
      devices.insert(devices.end(), 2, device{users.back()});
    }
    advance(1s);
    for (int i = 0; groups.size() < 2 * shard_count; ++i)
      if (const conv_id group{"a:" + std::to_string(i)};
          shard_of(group).value() == groups.size() % shard_count) {
        groups.push_back(group);
        create(group);
      }
    settle();
  }

  std::size_t below(std::size_t end) { return random() % end; }

  router_actor any_router() {
    const auto node = below(node_count);
    return services[is_up(node) ? node : (node + 1) % node_count]
      ->actors.router;
  }

  void commit(shard_id shard, const command& change) {
    caf::anon_send(any_router(), make_proposal(shard, change));
  }

  void create(const conv_id& group) {
    const frame::conv_create request{conv_kind::group, users, ""};
    call("", conv_call{group, users[0], {}, request, {}, false, true});
  }

  /// Sends a request to the router actor of any node. The response is stored in
  /// `responses`.
  void call(const std::string& label, const auto& message) {
    caf::anon_send(system().spawn(test::client, any_router(), responses), label,
                   message);
  }

  void act(const user_id& user, const auto& request, bool privileged = false) {
    call("", conv_call{
               request.conv, user, {}, request, {}, below(4) == 0, privileged});
  }

  /// Returns the tables of the replica that has applied the most Raft log
  /// entries.
  storage::state_store& tables(const conv_id& conv) {
    return std::ranges::max_element(disks, {},
                                    [&](const auto& disk) {
                                      return disk.db->state().applied(
                                        shard_of(conv));
                                    })
      ->db->state();
  }

  void change_something() {
    const auto& user = users[below(users.size())];
    const auto& conv = groups[below(groups.size())];
    const auto row = tables(conv).conversation(conv);
    if (!row)
      return create(conv);
    const message_seq seq{1 + below(row->head.value() + 1)};
    const auto cid = std::to_string(random());
    const auto body = R"({"n":)" + cid + "}";
    switch (below(12)) {
      case 0: return act(user, frame::msg_edit{conv, seq, body}, true);
      case 1: return act(user, frame::mark_read{conv, row->head});
      case 2: return act(user, frame::mark_delivered{conv, row->head});
      case 3: return act(user, frame::mark_unread{conv, seq});
      case 4:
        return act(user, frame::conv_notify{conv, notify_level(below(3))});
      case 5: return act(user, frame::conv_remove{conv, {user}}, true);
      case 6:
      case 7: return act(user, frame::conv_add{conv, {user}}, true);
      case 8:
        if (below(3) == 0)
          act(user, frame::conv_delete{conv}, true);
        return;
      default: return act(user, frame::msg_send{conv, cid, body, {}});
    }
  }

  void take(picture& own, const frame::sync_row& row) {
    const auto& conv = row.summary.conv;
    REQUIRE(row.complete);
    if (!row.changed)
      own = {};
    own.row = row.summary;
    own.messages.erase(own.messages.begin(),
                       own.messages.lower_bound(conv.first_seq));
    for (const auto& list : {row.messages, row.changed.value_or(row.messages)})
      for (const auto& entry : list)
        own.messages[entry.seq] = entry;
    if (row.marks_changed || row.range.size() > 0 || !row.changed)
      own.marks = marks_in(conv.conv); // simulates `conv.members`
  }

  std::map<user_id, mark_pair> marks_in(const conv_id& conv) {
    std::map<user_id, mark_pair> marks;
    for (const auto& member : tables(conv).members(conv, "", users.size()))
      marks[member.user] = shown_marks(member);
    return marks;
  }

  void take(device& own, const test::outcome& response) {
    own.is_waiting = false;
    REQUIRE(response.error != errc::cursor_expired);
    const auto* page = get_if<frame::sync_page>(&response.reply);
    own.must_sync |= page == nullptr || page->more || page->is_partial;
    if (page == nullptr)
      return;
    for (const auto& conv : page->gone)
      own.known.erase(conv);
    for (const auto& row : page->conversations)
      take(own.known[row.summary.conv.conv], row);
    own.request = {{}, page->next, page->cursor};
    partial_pages += page->is_partial ? 1 : 0;
    rows += page->conversations.size();
  }

  /// Delivers the pending events to clients, but drops half of them, as a
  /// congested cluster link would.
  void deliver_frames() {
    dropped_frames busy_link;
    std::erase_if(*frames, [&](const fan_out& frame) {
      return below(2) == 0 && !frame.leaves && busy_link.dropped(frame);
    });
    for (const auto& list : {std::exchange(*frames, {}), busy_link.take_all()})
      for (const auto& frame : list)
        for (auto& own : devices)
          own.must_sync |= std::ranges::count(*frame.users, own.user) > 0;
  }

  /// Lets the clients sync while commands are still in flight.
  void run_clients() {
    deliver_frames();
    for (std::size_t i = 0; i < devices.size(); ++i)
      if (auto& own = devices[i]; own.is_online && !own.is_waiting
                                  && std::exchange(own.must_sync, false)) {
        own.is_waiting = true;
        call(std::to_string(i), user_call{own.user, {}, own.request});
      }
    run_shuffled(random);
    for (const auto& response : std::exchange(*responses, {}))
      if (!response.label.empty())
        take(devices[std::stoul(response.label)], response);
  }

  /// Crashes a node. The undelivered events of the conversations that it leads
  /// are lost.
  void crash(std::size_t node) {
    const auto& replicas = services[node]->actors.replicas;
    std::vector<bool> leads;
    for (std::uint16_t i = 0; i < shard_count; ++i)
      leads.push_back(
        ask<replica_status>(replicas[i], read_status{shard_id{i}})->role
        == replication::role::leader);
    std::erase_if(*frames, [&](const fan_out& frame) {
      return frame.by.term != log_term{} && !frame.leaves
             && leads[frame.by.shard.value()];
    });
    change_something();
    stop(node);
  }

  void disturb() {
    const auto node = below(node_count);
    if (below(4) == 0)
      devices[below(devices.size())].is_online ^= true;
    if (below(8) == 0)
      hand_over(shard_id(below(shard_count)), node);
    else if (below(4) == 0 && !is_up(node))
      start(node);
    else if (below(8) == 0 && is_up(0) && is_up(1) && is_up(2))
      crash(node);
  }

  void settle() {
    for (auto& own : devices)
      own.is_online = true;
    for (int second = 0; second < 15; ++second) {
      advance(1s);
      run_clients();
    }
  }

  void sync_all() {
    for (auto& own : devices)
      own.must_sync = true;
    run_clients();
  }

  void check(const device& own, const conv_id& conv) {
    INFO(own.user.value(), " in ", conv.value());
    const auto self = tables(conv).member(conv, own.user);
    REQUIRE(own.known.contains(conv) == self.has_value());
    if (!self)
      return;
    const auto& seen = own.known.at(conv);
    REQUIRE(seen.row.conv.head.value()
            == tables(conv).conversation(conv)->head.value());
    REQUIRE(seen.row.delivered == self->delivered);
    REQUIRE(seen.row.read == self->read);
    REQUIRE(seen.row.notify == self->notify);
    REQUIRE(seen.row.unread_from == self->unread.value_or(unread_mark{}).from);
    std::map<message_seq, conv_entry> stored;
    for (const auto& entry : tables(conv).messages(
           conv, {}, next_seq(seen.row.conv.head), 1000, false))
      stored[entry.seq] = entry;
    REQUIRE(seen.messages == stored);
  }

  void check_all() {
    for (const auto& own : devices)
      for (const auto& conv : groups)
        check(own, conv);
    sync_all(); // needed because a read receipt is not sent to every author
    for (const auto& own : devices)
      for (const auto& [conv, seen] : own.known)
        if (tables(conv).member(conv, own.user)->last_sent != message_seq{})
          REQUIRE(seen.marks == marks_in(conv));
    rows = 0;
    sync_all();
    REQUIRE(rows == 0);
  }

  std::mt19937 random;
  std::vector<user_id> users;
  std::vector<conv_id> groups;
  std::vector<device> devices;
  std::shared_ptr<std::vector<test::outcome>> responses
    = std::make_shared<std::vector<test::outcome>>();
  std::size_t partial_pages = 0;
  std::size_t rows = 0;
};

TEST_CASE("clients converge although frames and leaders are lost") {
  const auto* wanted = std::getenv("CAUCUS_RESUME_SEEDS");
  const auto seeds = wanted != nullptr ? std::stoul(wanted) : 3;
  std::size_t partial_pages = 0;
  for (std::uint32_t seed = 1; seed <= seeds; ++seed) {
    CAPTURE(seed);
    world simulated{seed};
    for (int step = 1; step <= 120; ++step) {
      simulated.change_something();
      simulated.change_something();
      simulated.run_clients();
      simulated.disturb();
      simulated.advance(simulated.below(4) * 100ms);
      if (step % 30 == 0) {
        simulated.settle();
        simulated.check_all();
      }
    }
    partial_pages += simulated.partial_pages;
  }
  CHECK(partial_pages > 0);
}

TEST_CASE_FIXTURE(world,
                  "a shard without a leader does not block the first screen") {
  conv_id orphan{"a:x"};
  while (shard_of(orphan).value() < shard_count)
    orphan = conv_id{orphan.value() + 'x'};
  commit(shard_of(users[0]), put_membership{users[0], {.conv = orphan}});
  advance(1s);
  const auto reply = ask<frame::reply>(
    any_router(),
    user_call{users[0], {}, frame::conv_list{"", 0, list_order::recent}});
  REQUIRE(reply);
  const auto& page = get<frame::conv_page>(*reply);
  CHECK(page.conversations.size() == groups.size());
  CHECK(page.is_partial);
}

TEST_CASE_FIXTURE(world, "a cursor that is ahead of a log has expired") {
  sync_cursor forged;
  forged.begin_round();
  forged.note_read(sync_cursor::list_slot, log_index{1});
  forged.note_read(1, log_index{1000});
  SUBCASE("in a round") {}
  SUBCASE("after a round") {
    forged.end_round();
  }
  const auth::cursor_codec codec{*services[0]->token_keys, users[0], own_id};
  call("", user_call{users[0], {}, frame::sync{{}, "", codec.to_text(forged)}});
  advance(1s);
  CHECK(responses->at(0).error == errc::cursor_expired);
}

} // namespace resume_test
