// Tests which presence changes are published and stored.
#include "actors/presence/presence.hpp"
#include "tests/fixtures/actors/fake_node.hpp"
#include "tests/fixtures/actors/presence_gatherer.hpp"
#include "tests/fixtures/cluster/link_nodes.hpp"

#include <doctest/doctest.h>

namespace presence_test {

using namespace caucus;
using namespace caucus::test;
using namespace std::chrono_literals;

namespace {

struct with_friends : fake_node {
  with_friends() {
    for (const auto* name : {"ann", "bob", "eve"})
      disk->add_user(name);
    disk->befriend("ann", "bob");
  }

  /// Returns the statuses of `about` that `reader` has received, oldest first.
  std::vector<std::string> heard_by(const std::string& reader,
                                    const std::string& about) {
    std::vector<std::string> found;
    const auto of = "\"user\":\"" + about + '"';
    for (const auto& one : events("presence")) {
      const auto& frame = *one.content.outgoing.frame;
      const auto who = names(*one.users);
      if (std::find(who.begin(), who.end(), reader) == who.end()
          || frame.find(of) == std::string::npos)
        continue;
      for (const auto* status :
           {"offline", "online", "away", "busy", "invisible"})
        if (frame.find("\"status\":\"" + std::string{status} + '"')
            != std::string::npos)
          found.push_back(status);
    }
    return found;
  }

  /// Notifies the router that a shard has or lacks a leader.
  void lead_only(shard_id which, bool yes) {
    tell(services->actors.router, leadership{which, yes, yes, log_term{1}});
    run();
  }

  /// Opens a connection of Ann, or reports whether the connection is active.
  void set_active(std::uint64_t connection, bool is_active) {
    tell(
      shard,
      connection_up{
        user_id{"ann"}, connection_id{connection}, {}, true, false, is_active});
    run();
  }

  bool is_stored_active() {
    return disk->logged<set_last_seen>().back().is_active;
  }

  void choose(const std::string& user, presence_status status) {
    REQUIRE(error_of(ask_user(user, frame::presence_set{status}))
            == errc::none);
  }
};

using list = std::vector<std::string>;

} // namespace

TEST_CASE_FIXTURE(
  with_friends,
  "only users who share a conversation are notified when a user comes online") {
  up("ann", 1);
  CHECK(heard_by("bob", "ann") == list{"online"});
  CHECK(heard_by("eve", "ann").empty());
  for (const auto& one : events("presence"))
    CHECK(one.content.outgoing.kind == net::traffic::ephemeral);
}

TEST_CASE_FIXTURE(
  with_friends, "the status for one viewer follows an announcement in flight") {
  const user_id ann{"ann"};
  tell(shard, connection_up{ann, connection_id{1}, {}});
  REQUIRE(ask<frame::reply>(shard, show_presence{ann, user_id{"eve"}}));
  CHECK(heard_by("bob", "ann") == list{"online"});
  CHECK(heard_by("eve", "ann") == list{"online"});
  CHECK(names(*events("presence").back().users) == list{"eve"});
}

TEST_CASE_FIXTURE(with_friends,
                  "a changed profile is repeated to a new group or partner") {
  const show_presence to_group{.user = ann, .group = conv_id{"g:7"}};
  up("ann", 1);
  REQUIRE(ask<frame::reply>(shard, to_group));
  CHECK(events("profile").empty());
  REQUIRE(ask<frame::reply>(shard, profile_changed{ann}));
  forget();
  REQUIRE(ask<frame::reply>(shard, to_group));
  REQUIRE(ask<frame::reply>(shard, show_presence{ann, user_id{"eve"}}));
  const auto repeated = events("profile");
  REQUIRE(repeated.size() == 2);
  CHECK(repeated[0].about.groups == std::vector{to_group.group});
  CHECK(names(*repeated[1].users) == list{"eve"});
}

TEST_CASE_FIXTURE(with_friends,
                  "a new connection receives no presence events") {
  up("bob", 1);
  up("eve", 2);
  forget();
  up("ann", 3);
  CHECK(heard_by("ann", "bob").empty());
  CHECK(heard_by("ann", "eve").empty());
}

TEST_CASE_FIXTURE(with_friends,
                  "reloading the page does not make the user look offline") {
  up("ann", 1);
  forget();
  down("ann", 1);
  advance(500ms);
  up("ann", 2);
  advance(5s);
  CHECK(heard_by("bob", "ann").empty());
}

TEST_CASE_FIXTURE(with_friends,
                  "after the grace period, the user is offline, on disk too") {
  up("ann", 1);
  const auto with_ann = system().registry().running();
  forget();
  *now_ms += 1000;
  down("ann", 1);
  *now_ms += 7000; // last_seen must not include the grace period
  advance(3s);
  CHECK(heard_by("bob", "ann") == list{"offline"});
  const auto saved = disk->logged<set_last_seen>();
  REQUIRE(saved.size() == 2);
  // The last-seen time is also stored on connect, because the node may crash
  // before the user disconnects.
  CHECK(saved[0].last_seen_ms == start_ms);
  CHECK(saved[1].last_seen_ms == start_ms + 1000);
  CHECK(system().registry().running() == with_ann - 1);
}

TEST_CASE_FIXTURE(
  with_friends,
  "after a failover, nobody goes offline before their node has reported") {
  std::string name = "u";
  for (int i = 0; shard_of(user_id{name}) != shard_id{0}; ++i)
    name = "u" + std::to_string(i);
  disk->add_user(name);
  disk->befriend(name, "bob");
  up(name, 1);
  lead(false);
  lead(true);
  forget();
  REQUIRE(
    ask<frame::reply>(shard, show_presence{user_id{name}, user_id{"eve"}}));
  advance(3s);
  CHECK(std::ranges::count(heard_by("bob", name), "offline") == 0);
  advance(limits::presence_recovery + 3s);
  CHECK(std::ranges::count(heard_by("bob", name), "offline") == 1);
}

TEST_CASE_FIXTURE(with_friends,
                  "a user with two sessions is online until both have ended") {
  up("ann", 1);
  up("ann", 2);
  down("ann", 1);
  advance(5s);
  CHECK(heard_by("bob", "ann") == list{"online"});
  down("ann", 2);
  advance(5s);
  CHECK(heard_by("bob", "ann") == list{"online", "offline"});
}

TEST_CASE_FIXTURE(with_friends,
                  "a chosen status is reported to co-members and to the user") {
  up("ann", 1);
  forget();
  choose("ann", presence_status::away);
  CHECK(heard_by("bob", "ann") == list{"away"});
  CHECK(heard_by("ann", "ann") == list{"away"});
  forget();
  up("ann", 2); // the new device receives the status
  CHECK(heard_by("ann", "ann") == list{"away"});
  CHECK(heard_by("bob", "ann").empty());
}

TEST_CASE_FIXTURE(with_friends,
                  "a user is away soon after the last active session") {
  set_active(1, false);
  set_active(2, true);
  set_active(2, false); // the user briefly switches to another window
  advance(limits::away_delay - 1s);
  set_active(2, true);
  advance(limits::away_delay);
  CHECK(heard_by("bob", "ann") == list{"away", "online"});
  CHECK(is_stored_active());
  down("ann", 2);
  advance(limits::away_delay);
  CHECK(heard_by("bob", "ann") == list{"away", "online", "away"});
  CHECK(heard_by("ann", "ann") == list{"online"});
  CHECK_FALSE(is_stored_active());
}

TEST_CASE_FIXTURE(
  with_friends,
  "a connection that reports no activity is online, but not active") {
  up("ann", 1);
  set_active(2, true);
  set_active(2, false);
  advance(limits::away_delay);
  CHECK(heard_by("bob", "ann") == list{"online"});
  CHECK_FALSE(is_stored_active());
}

TEST_CASE_FIXTURE(
  with_friends,
  "the activity of an invisible user is stored, but not broadcast") {
  choose("ann", presence_status::invisible);
  set_active(1, true);
  CHECK(is_stored_active());
  set_active(1, false);
  advance(limits::away_delay);
  CHECK_FALSE(is_stored_active());
  CHECK(heard_by("bob", "ann").empty());
}

TEST_CASE_FIXTURE(with_friends,
                  "a new leader follows a change of activity that it missed") {
  set_active(1, true);
  for (const bool is_active : {false, true}) {
    lead(false);
    lead(true);
    set_active(1, is_active);
    advance(limits::away_delay);
    CHECK(is_stored_active() == is_active);
    CHECK(heard_by("bob", "ann").back() == (is_active ? "online" : "away"));
  }
}

TEST_CASE_FIXTURE(with_friends,
                  "an active user has time to reconnect after a node fails") {
  const node_id peer{7};
  tell(shard, connection_up{user_id{"ann"}, connection_id{1}, peer, false,
                            false, true});
  run();
  tell(shard, link_changed{peer, boot_id{1}, false});
  run();
  advance(limits::away_delay);
  CHECK(is_stored_active());
  advance(limits::away_delay);
  CHECK_FALSE(is_stored_active());
}

TEST_CASE_FIXTURE(with_friends,
                  "a new leader gives an active user time to reconnect") {
  set_active(1, true);
  const frame::presence_row inherited{user_id{"ann"}, presence_status::online};
  const auto presence
    = keep(spawn_presence(system(), services, inherited, shard, log_term{1}));
  tell(presence, caf::tick_atom_v);
  run();
  CHECK(is_stored_active());
  advance(limits::away_delay);
  CHECK_FALSE(is_stored_active());
}

TEST_CASE_FIXTURE(with_friends,
                  "a new leader repeats a status only for a connected user") {
  const frame::presence_row inherited{user_id{"ann"}, presence_status::online};
  const auto presence
    = keep(spawn_presence(system(), services, inherited, shard, log_term{1}));
  tell(presence, caf::flush_atom_v);
  run();
  CHECK(heard_by("bob", "ann").empty());
  SUBCASE("a node reports the user's connection") {
    tell(presence, connection_up{inherited.user, connection_id{1}, {}, true});
    run();
    CHECK(heard_by("bob", "ann") == list{"online"});
  }
  SUBCASE("the grace period ends") {
    tell(presence, caf::tick_atom_v);
    run();
    CHECK(heard_by("bob", "ann") == list{"offline"});
  }
}

TEST_CASE_FIXTURE(with_friends,
                  "a change in flight during a leader change is repeated") {
  const user_id ann{"ann"};
  SUBCASE("`online` is announced but not stored, and the connection closes") {
    script->hold = true;
    up("ann", 1);
  }
  SUBCASE("`offline` is postponed") {
    up("ann", 1);
    down("ann", 1);
    overload_for(3s);
  }
  SUBCASE("`invisible` is stored, but the old leader does not learn that") {
    up("ann", 1);
    script->hold = true;
    tell(shard,
         user_call{ann, {}, frame::presence_set{presence_status::invisible}});
    run();
    disk->apply(choose_status{ann, presence_status::invisible, *now_ms});
  }
  REQUIRE(heard_by("bob", "ann") == list{"online"});
  lead(false);
  script->hold = false;
  lead(true);
  advance(limits::presence_recovery + 10s);
  CHECK(heard_by("bob", "ann") == list{"online", "offline"});
}

TEST_CASE_FIXTURE(with_friends,
                  "a change in flight is repeated after its actor crashes") {
  SUBCASE("`online` is not stored") {
    script->hold = true;
  }
  SUBCASE("`offline` is not due yet") {}
  up("ann", 1);
  down("ann", 1);
  kill_presence("ann");
  advance(limits::presence_recovery + 1s);
  CHECK(heard_by("bob", "ann") == list{"online", "offline"});
}

TEST_CASE_FIXTURE(with_friends,
                  "a leader change reveals no invisible user's login") {
  choose("ann", presence_status::invisible);
  script->hold = true;
  up("ann", 1);
  lead(false);
  script->hold = false;
  lead(true);
  up("ann", 1);
  advance(limits::presence_recovery + 1s);
  CHECK(heard_by("bob", "ann").empty());
}

TEST_CASE_FIXTURE(with_friends, "a status for part of the audience has the "
                                "leader's term, and can be requested again") {
  const user_id ann{"ann"};
  const user_id eve{"eve"};
  const conv_id tea{"g:5"};
  up("ann", 1);
  reads->hidden = {eve};
  forget();
  show_presence request{ann};
  SUBCASE("a blocked viewer") {
    request.viewer = eve;
    REQUIRE(ask<frame::reply>(shard, request));
    CHECK(heard_by("eve", "ann") == list{"offline"});
  }
  SUBCASE("the user's own connections") {
    choose("ann", presence_status::invisible);
    forget();
    request.viewer = ann;
    REQUIRE(ask<frame::reply>(shard, request));
    CHECK(heard_by("ann", "ann") == list{"invisible"});
  }
  SUBCASE("a group") {
    request.group = tea;
    REQUIRE(ask<frame::reply>(shard, request));
    const auto event = events("presence").at(0);
    CHECK(event.users->empty());
    CHECK(event.about.row.status == presence_status::online);
    CHECK(event.about.groups == std::vector{tea});
    CHECK(event.about.hidden_from == std::vector{eve});
    CHECK_FALSE(event.is_live_event());
  }
  const auto told = events("presence");
  REQUIRE(told.size() == 1);
  CHECK(told[0].by.term == log_term{1});
  REQUIRE(told[0].about.partial);
  CHECK(told[0].about.partial->viewer == request.viewer);
  CHECK(told[0].about.partial->group == request.group);
}

TEST_CASE_FIXTURE(with_friends, "nobody can choose to be offline") {
  up("ann", 1);
  CHECK(error_of(ask_user("ann", frame::presence_set{presence_status::offline}))
        == errc::bad_request);
}

TEST_CASE_FIXTURE(with_friends, "an invisible user looks offline to others") {
  up("ann", 1);
  forget();
  choose("ann", presence_status::invisible);
  CHECK(heard_by("bob", "ann") == list{"offline"});
  CHECK(heard_by("ann", "ann") == list{"invisible"});
  forget();
  up("bob", 2);
  CHECK(heard_by("bob", "ann").empty());
  const auto hidden_at = *now_ms;
  *now_ms += 60'000;
  down("ann", 1);
  advance(5s);
  CHECK(heard_by("bob", "ann").empty());
  CHECK(disk->user(user_id{"ann"})->last_seen_ms == hidden_at);
}

TEST_CASE_FIXTURE(
  with_friends,
  "co-members from a new conversation are told of status changes") {
  disk->erase_all(storage::data_table::user_conversation);
  up("ann", 1);
  CHECK(heard_by("bob", "ann").empty());
  disk->befriend("ann", "bob");
  down("ann", 1);
  advance(5s);
  CHECK(heard_by("bob", "ann") == list{"offline"});
}

TEST_CASE_FIXTURE(with_friends,
                  "the status of offline users is read from disk") {
  disk->apply(set_last_seen{user_id{"bob"}, 42});
  up("ann", 1);
  const auto rows = ask<std::vector<frame::presence_row>>(
    spawn<presence_gatherer>(services),
    presence_query{{user_id{"ann"}, user_id{"bob"}, user_id{"nobody"}}});
  REQUIRE(rows);
  REQUIRE(rows->size() == 2);
  for (const auto& row : *rows)
    if (row.user == user_id{"bob"})
      CHECK(row.last_seen_ms == 42);
    else
      CHECK(row.status == presence_status::online);
}

TEST_CASE_FIXTURE(with_friends,
                  "a session that starts while the user goes offline is kept") {
  up("ann", 1);
  down("ann", 1);
  script->hold = true; // going offline waits until last_seen is stored
  advance(3s);
  tell(replica, caf::tick_atom_v);
  tell(services->actors.router,
       connection_up{user_id{"ann"}, connection_id{2}, {}});
  run();
  script->hold = false;
  commit();
  advance(10s);
  CHECK(heard_by("bob", "ann") == list{"online", "offline", "online"});
  down("ann", 2);
  advance(5s);
  CHECK(heard_by("bob", "ann").back() == "offline");
}

TEST_CASE_FIXTURE(with_friends,
                  "sessions survive a crash of the presence actor") {
  up("ann", 1);
  forget();
  kill_presence("ann");
  advance(2s);
  choose("ann", presence_status::busy); // the new actor answers
  CHECK(heard_by("bob", "ann") == list{"busy"});
  down("ann", 1);
  advance(5s);
  CHECK(heard_by("bob", "ann").back() == "offline");
}

TEST_CASE_FIXTURE(with_friends, "a shard that is no longer led forgets its "
                                "sessions, and its new leader gets them") {
  up("ann", 1);
  forget();
  lead(false);
  up("eve", 2);
  lead(true);
  tell(shard, connection_up{user_id{"ann"}, connection_id{1}, {}, true});
  run();
  // The new leader announces Ann, because her stored status was not `online`.
  CHECK(heard_by("bob", "ann") == list{"online"});
  CHECK(heard_by("bob", "eve").empty());
}

TEST_CASE_FIXTURE(
  with_friends,
  "a status names the user's groups, however many partners it has") {
  disk->add_group("g:5", {"ann", "eve"});
  for (std::size_t i = 0; i < limits::presence_peers_max; ++i) {
    const user_id ann{"ann"};
    const user_id peer{"u" + std::to_string(i)};
    disk->apply(put_membership{
      ann, {direct_conv_id(ann, peer), conv_kind::direct, peer}});
  }
  up("ann", 1);
  CHECK(heard_by("eve", "ann").empty());
  const auto told = events("presence");
  REQUIRE(told.size() == 2);
  CHECK(told[0].users->size() == limits::presence_peers_max);
  CHECK(told[0].about.groups == std::vector{conv_id{"g:5"}});
  CHECK(told[0].is_expendable());
  // The event for Ann's own connections must not be dropped.
  CHECK_FALSE(told[1].is_expendable());
}

TEST_CASE_FIXTURE(with_friends,
                  "users get the status of their contacts, not the reverse") {
  disk->settle(add_contact{user_id{"eve"}, user_id{"ann"}});
  up("eve", 1);
  forget();
  up("ann", 2);
  CHECK(heard_by("eve", "ann") == list{"online"});
  CHECK(heard_by("bob", "ann") == list{"online"});
  CHECK(heard_by("ann", "eve").empty()); // ann does not have eve as a contact
  forget();
  choose("ann", presence_status::invisible);
  CHECK(heard_by("eve", "ann") == list{"offline"});
  choose("ann", presence_status::away);
  CHECK(heard_by("eve", "ann").back() == "away");
  disk->settle(remove_contact{user_id{"eve"}, user_id{"ann"}});
  forget();
  choose("ann", presence_status::busy);
  CHECK(heard_by("eve", "ann").empty());
}

TEST_CASE_FIXTURE(
  with_friends,
  "the status of a user without co-members is reported to its watchers") {
  up("eve", 1);
  const auto told = events("presence");
  REQUIRE(told.size() == 2);
  CHECK(told[0].users->empty());
  CHECK(told[0].content.outgoing.frame->find("eve") != std::string::npos);
  CHECK(told[0].about.row.user == user_id{"eve"});
  CHECK(names(*told[1].users) == list{"eve"}); // Eve's own connections
  forget();
  choose("eve", presence_status::invisible);
  for (const auto& one : events("presence")) {
    const bool own = names(*one.users) == list{"eve"};
    CHECK((one.about.row.user == user_id{"eve"}) != own);
    CHECK((one.content.outgoing.frame->find("invisible") != std::string::npos)
          == own);
  }
}

TEST_CASE_FIXTURE(with_friends,
                  "presence.set without a session leaves no actor behind") {
  const auto before = system().registry().running();
  choose("eve", presence_status::away);
  advance(5s);
  CHECK(system().registry().running() == before);
  CHECK(disk->logged<set_last_seen>().empty());
}

TEST_CASE_FIXTURE(with_friends,
                  "a group without a leader does not hide other co-members") {
  disk->add_group("g:5", {"ann", "eve"});
  lead_only(shard_of(conv_id{"g:5"}), false);
  up("ann", 1);
  CHECK(heard_by("bob", "ann") == list{"online"});
}

TEST_CASE_FIXTURE(with_friends,
                  "an invisible user reconnects without being seen") {
  disk->settle(add_contact{user_id{"eve"}, user_id{"ann"}});
  up("bob", 1);
  up("eve", 2);
  up("ann", 3);
  choose("ann", presence_status::invisible);
  const auto hidden_at = *now_ms;
  down("ann", 3);
  advance(5s);
  *now_ms += 60'000;
  forget();
  up("ann", 4);
  advance(5s);
  for (const auto& one : events("presence"))
    CHECK(names(*one.users) == list{"ann"});
  CHECK(heard_by("ann", "ann") == list{"invisible"});
  const auto rows = ask<std::vector<frame::presence_row>>(
    spawn<presence_gatherer>(services), presence_query{{user_id{"ann"}}});
  REQUIRE(rows);
  CHECK(rows->front().status == presence_status::offline);
  CHECK(rows->front().last_seen_ms == hidden_at);
}

TEST_CASE_FIXTURE(with_friends,
                  "a chosen status survives a change of the shard's leader") {
  up("ann", 1);
  choose("ann", presence_status::invisible);
  forget();
  lead(false);
  lead(true);
  tell(shard, connection_up{user_id{"ann"}, connection_id{1}, {}, true});
  run();
  CHECK(heard_by("bob", "ann").empty());
  choose("ann", presence_status::busy);
  CHECK(heard_by("bob", "ann") == list{"busy"});
}

TEST_CASE_FIXTURE(with_friends,
                  "a status chosen without a session applies to the next one") {
  choose("ann", presence_status::invisible);
  const auto told = events("presence");
  // Ann is offline to other users, so the event is addressed only to her.
  REQUIRE(told.size() == 1);
  CHECK(names(*told[0].users) == list{"ann"});
  CHECK(told[0].content.own == presence_status::invisible);
  up("ann", 1);
  CHECK(heard_by("bob", "ann").empty());
}

TEST_CASE_FIXTURE(
  with_friends,
  "a later leader rejects the writes of an earlier one's presence actor") {
  up("ann", 1);
  CHECK(std::exchange(script->term, {}) == log_term{1});
  choose("ann", presence_status::away);
  CHECK(script->term == log_term{1});
}

TEST_CASE_FIXTURE(with_friends,
                  "an unchanged status needs a commit, but causes no event") {
  up("ann", 1);
  choose("ann", presence_status::away);
  forget();
  choose("ann", presence_status::away);
  CHECK(events("presence").empty());
  script->error = errc::unavailable; // as on a deposed leader
  const user_call call{
    user_id{"ann"}, {}, frame::presence_set{presence_status::away}};
  CHECK(!ask<frame::reply>(shard, call));
}

TEST_CASE_FIXTURE(with_friends,
                  "a status is reported only after it is committed") {
  up("ann", 1);
  forget();
  script->hold = true;
  tell(services->actors.router,
       user_call{user_id{"ann"}, connection_id{1},
                 frame::presence_set{presence_status::away}});
  run();
  CHECK(heard_by("bob", "ann").empty());
  script->hold = false;
  commit();
  CHECK(heard_by("bob", "ann") == list{"away"});
}

TEST_CASE_FIXTURE(
  with_friends,
  "a status that is reverted before its event is still reported") {
  up("ann", 1);
  forget();
  script->hold = true;
  // Bob must be notified although the changes cancel out, because a query
  // between them would have returned `busy`.
  for (const auto status : {presence_status::busy, presence_status::online})
    tell(services->actors.router, user_call{user_id{"ann"}, connection_id{1},
                                            frame::presence_set{status}});
  run();
  script->hold = false;
  commit();
  CHECK(heard_by("bob", "ann") == list{"online"});
}

TEST_CASE_FIXTURE(with_friends,
                  "under overload, co-members get the status later") {
  up("bob", 1);
  forget();
  overload_for(1s);
  up("ann", 2);
  down("bob", 1);
  overload_for(5s);
  CHECK(heard_by("bob", "ann").empty());
  CHECK(heard_by("ann", "bob").empty());
  // The overload delays only the event. The status is stored, so a new leader
  // would announce it.
  CHECK(disk->logged<set_last_seen>().size() == 1);
  const auto with_bob = system().registry().running();
  SUBCASE("the overload ends") {
    advance(6s);
  }
  SUBCASE("the overload continues") {
    overload_for(limits::overload_presence_interval);
  }
  CHECK(disk->logged<set_last_seen>().size() == 3);
  CHECK(heard_by("bob", "ann") == list{"online"});
  CHECK(heard_by("ann", "bob") == list{"offline"});
  CHECK(system().registry().running() == with_bob - 1);
}

TEST_CASE_FIXTURE(with_friends, "overload reveals no invisible user's login") {
  up("ann", 1);
  choose("ann", presence_status::invisible);
  forget();
  overload_for(1s);
  up("ann", 2);
  advance(6s);
  CHECK(heard_by("bob", "ann").empty());
}

TEST_CASE_FIXTURE(with_friends, "a burst each second delays no presence") {
  for (int i = 0; i < 5; ++i) {
    advance(800ms);
    overload_for(200ms);
  }
  up("ann", 1);
  CHECK(heard_by("bob", "ann") == list{"online"});
}

} // namespace presence_test
