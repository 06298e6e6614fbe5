// A fixture with a conversation of two users. One is offline and has a device
// registered for push notifications.
#pragma once

#include "actors/delivery/push/pusher.hpp"
#include "actors/shard/outbox/outbox_worker.hpp"
#include "tests/fixtures/actors/fake_actors.hpp"
#include "tests/fixtures/cluster/replica_node.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace caucus::test {

inline const user_id ann{"ann"};
inline const user_id bob{"bob"};
inline const conv_id tea{"g:42"};
inline const shard_id home = shard_of(tea);

/// Holds outbound requests until the test answers them.
struct fake_sender : outbound::sender {
  void send(outbound::request request, outbound::on_response done) override {
    requests.emplace_back(std::move(request), std::move(done));
  }
  std::vector<std::pair<outbound::request, outbound::on_response>> requests;
};

/// Ann and Bob share a conversation, and Bob has a push device. The actors that
/// queue and send push notifications are real.
struct pusher_fixture : replica_node {
  pusher_fixture() {
    for (const auto shard : {home, shard_of(ann), shard_of(bob)})
      if (!replicas->contains(shard))
        add(shard);
    services->now = [this] { return wall_ms; };
    services->settings.map.put({});
    services->actors.relays.push_back(spawn<fake_relay_impl>(frames));
    outbox_worker = keep(spawn_outbox_worker(system(), services, 1U));
    start();
    for (const auto& user : {ann, bob})
      run_at(shard_of(user), create_user{user, "", "", 1});
    set_device("phone");
    run_at(home, create_conversation{
                   tea, conv_kind::group, ann, "Tea", {ann, bob}, 1});
    settle();
  }
  ~pusher_fixture() {
    kill(pusher);
    kill(outbox_worker);
    kill(services->actors.relays.front());
  }

  void start() { pusher = start_pusher(0, 1, sender); }

  /// Starts one of `count` pushers as the leader of its shards.
  pusher_actor start_pusher(std::size_t index, std::size_t count,
                            const std::shared_ptr<fake_sender>& http) {
    const auto maker = std::make_shared<const outbound::request_maker>(
      outbound::accounts{"secret", "", {}, {}});
    pusher_actor started = keep(spawn_pusher(
      system(),
      {services->actors, services->settings,
       make_push_monitor(services->status.problems, services->events),
       services->now, &disk.db->state(), http, [maker] { return maker; }, stats,
       std::make_shared<auth::token_authority>(std::string(32, 'k')), 1U,
       index}));
    for (const auto& [shard, replica] : *replicas) {
      services->actors.leaders.learn(
        {shard, log_term{1}, services->actors.node, true});
      const leadership message{shard, true, true, log_term{1}};
      tell(outbox_worker, message);
      if (worker_of(shard, count) == index)
        tell(started, message);
    }
    run();
    return started;
  }

  apply_result run_at(shard_id shard, command command) {
    const auto done
      = ask<apply_result>(replicas->at(shard), to(shard, std::move(command)));
    REQUIRE(done);
    CHECK(done->error == errc::none);
    if (done->outbox_rows > 0) // wake the workers, as the replica would
      wake(shard);
    return *done;
  }

  void wake(shard_id shard) {
    tell(outbox_worker, outbox_ready{shard});
    tell(pusher, outbox_ready{shard});
    run();
  }

  void set_device(const std::string& name, bool on = true) {
    if (on)
      run_at(shard_of(bob),
             register_device{
               bob, {name, push_kind::webhook, "https://" + name, "s", ""}});
    else
      run_at(shard_of(bob), unregister_device{bob, name});
  }

  void say(const conv_id& where = tea) {
    ++said;
    run_at(home,
           append_message{
             where, ann, std::to_string(said), "{}", {}, message_id{said}});
  }

  /// Creates more conversations of Ann and Bob. Their ids sort after `tea`.
  std::vector<conv_id> make_rooms(std::size_t count) {
    std::vector<conv_id> rooms;
    for (int i = 1000; rooms.size() < count; ++i) {
      const conv_id conv{"g:" + std::to_string(i)};
      if (shard_of(conv) != home)
        continue;
      run_at(home, create_conversation{
                     conv, conv_kind::group, ann, "", {ann, bob}, 1});
      rooms.push_back(conv);
    }
    settle();
    return rooms;
  }

  /// Creates users in Bob's shard, each with `devices` devices.
  std::vector<user_id> make_users(std::size_t count, int devices) {
    const auto shard = shard_of(bob);
    std::vector<user_id> found;
    for (int i = 0; found.size() < count; ++i) {
      const user_id user{"u" + std::to_string(i)};
      if (shard_of(user) != shard)
        continue;
      run_at(shard, create_user{user, "", "", 1});
      for (int j = 0; j < devices; ++j)
        run_at(shard,
               caucus::register_device{user,
                                       {std::to_string(j), push_kind::webhook,
                                        "https://x", "s", ""}});
      found.push_back(user);
    }
    return found;
  }

  /// Creates a group of Ann and `count` new users.
  conv_id make_hub(std::size_t count, int devices) {
    return make_hub_of(make_users(count, devices));
  }

  conv_id make_hub_of(std::vector<user_id> many) {
    many.push_back(ann);
    std::sort(many.begin(), many.end());
    int number = 43; // the id must sort after `tea`
    while (shard_of(conv_id{"g:" + std::to_string(number)}) != home)
      ++number;
    const conv_id hub{"g:" + std::to_string(number)};
    run_at(home, create_conversation{hub, conv_kind::group, ann, "", many, 1});
    for (const auto& user : many)
      run_at(home, note_reach{hub, user, 1, true});
    for (int i = 0; i < 4; ++i)
      settle(); // the users' shards report the devices
    return hub;
  }

  /// Queues a push notification in the user's shard for each of `conversations`
  /// conversations.
  void note(const user_id& user, std::size_t conversations) {
    const auto shard = shard_of(user);
    for (std::size_t i = 0; i < conversations; ++i)
      tell(replicas->at(shard),
           to(shard, queue_push{user, conv_id{"g:" + std::to_string(i)},
                                message_seq{1}, 1}));
    run();
  }

  /// Waits until a push notification has been processed by the conversation's
  /// shard and then by the recipient's shard.
  void settle() {
    advance(limits::push_delay);
    wake(shard_of(bob));
    advance(limits::push_delay);
  }

  void respond(int status) {
    auto asked = std::exchange(sender->requests, {});
    for (auto& [request, done] : asked)
      done({.status = status, .text = {}});
    run();
  }

  std::size_t waiting() {
    return disk.db->state().pushes(shard_of(bob), {}, 9).size()
           + disk.db->state().unpushed(home, {}, 9).size();
  }

  std::shared_ptr<std::vector<fan_out>> frames
    = std::make_shared<std::vector<fan_out>>();
  std::shared_ptr<fake_sender> sender = std::make_shared<fake_sender>();
  std::shared_ptr<push_stats> stats = std::make_shared<push_stats>();
  outbox_worker_actor outbox_worker;
  pusher_actor pusher;
  unix_ms wall_ms = 5'000'000; // 01:23 UTC
  std::uint64_t said = 0;
};

} // namespace caucus::test
