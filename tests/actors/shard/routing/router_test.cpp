// Tests to which shard or node the router and `route_request` send requests.
#include "actors/services/requests.hpp"
#include "actors/shard/routing/client_routes.hpp"
#include "tests/fixtures/actors/fake_node.hpp"
#include "tests/fixtures/actors/presence_gatherer.hpp"
#include "tests/fixtures/cluster/link_nodes.hpp"

#include <doctest/doctest.h>

namespace router_test {

using namespace caucus;
using namespace caucus::test;

namespace {

struct shard_script {
  int calls = 0;
};

/// A fake shard that returns its own id.
class scripted_shard_state {
public:
  static inline const char* name = "scripted_shard";

  scripted_shard_state(std::uint16_t id, std::shared_ptr<shard_script> script)
    : id_(id), script_(std::move(script)) {}

  shard_actor::behavior_type make_behavior() {
    return {
      [this](const conv_call& call) -> caf::result<frame::reply> {
        return reply(shard_of(call.conv));
      },
      [this](const user_call& call) -> caf::result<frame::reply> {
        return reply(shard_of(call.user));
      },
      [this](const connection_up&) { ++script_->calls; },
      [this](const connection_down&) { ++script_->calls; },
      [this](const presence_query&) {
        ++script_->calls;
        return std::vector<frame::presence_row>{};
      },
      no_leadership,
      no_told,
      no_slow_down,
      no_block,
      no_profile,
      no_viewer,
      no_link,
      [](const retire&) { return true; },
      [](const presence_changed&) {},
      [](caf::tick_atom) {},
    };
  }

private:
  caf::result<frame::reply> reply(shard_id wanted) const {
    if (wanted.value() != id_)
      return caf::make_error(errc::internal);
    return frame::reply{frame::done{}};
  }

  std::uint16_t id_;
  std::shared_ptr<shard_script> script_;
};
using scripted_shard_impl = shard_actor::stateful_impl<scripted_shard_state>;

struct with_router : fake_node {
  with_router() {
    other->now = services->now;
    other->actors.shards.clear();
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      other->actors.shards.push_back(spawn<scripted_shard_impl>(i, shard_log));
    other->actors.replicas = services->actors.replicas;
    other->actors.readers = services->actors.readers;
    router = keep(spawn_router(system(), other));
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
      other->status.presence.set_serving(shard_id{i}, true);
      tell(router, leadership{shard_id{i}, true, true, log_term{1}});
    }
    run();
  }

  ~with_router() { other->actors.clear(); }

  std::shared_ptr<shard_script> shard_log = std::make_shared<shard_script>();
  services_ptr other = std::make_shared<node_services>();
  router_actor router;
};

std::vector<user_id> make_users(int count) {
  std::vector<user_id> users;
  for (int i = 0; i < count; ++i)
    users.push_back(user_id{"user" + std::to_string(i)});
  return users;
}

} // namespace

TEST_CASE_FIXTURE(with_router, "calls go to the shard of their conversation") {
  for (int i = 0; i < 200; ++i) {
    const conv_id conv{"g:" + std::to_string(i)};
    CHECK(ask<frame::reply>(
      router,
      conv_call{conv, user_id{"ann"}, connection_id{1}, message(conv, "c")}));
  }
}

TEST_CASE_FIXTURE(with_router, "calls go to the shard of their user") {
  for (const auto& user : make_users(200))
    CHECK(ask<frame::reply>(
      router, user_call{user, connection_id{1}, frame::conv_list{}}));
}

TEST_CASE_FIXTURE(with_router, "only a proven leader rejects a new token") {
  const user_id ann{"ann"};
  other->settings.map_lease_end = INT64_MAX;
  reads->rejects_tokens = true;
  const auto check = [&](unix_ms age) {
    return error_of(ask<frame::reply>(
      router, check_token{ann, {.issued_ms = other->now() - age}}));
  };
  CHECK(check(0) == errc::bad_token);
  other->actors.replicas[shard_of(ann).value()] = nullptr;
  CHECK(check(0) == errc::unavailable);
  CHECK(check(60'000) == errc::bad_token);
}

TEST_CASE_FIXTURE(with_router, "local presence needs no message to a shard") {
  for (const auto& user : make_users(300)) {
    other->status.presence.assign(user, 1);
    other->status.presence.update({user, presence_status::online}, 1);
  }
  const auto rows = ask<std::vector<frame::presence_row>>(
    spawn<presence_gatherer>(other), presence_query{make_users(300)});
  REQUIRE(rows);
  CHECK(rows->size() == 300);
  CHECK(shard_log->calls == 0);
}

TEST_CASE_FIXTURE(with_router, "a presence query asks each other node once") {
  const auto link = std::make_shared<record>();
  link->respond = [](const caf::message&) {
    return caf::make_message(std::vector<frame::presence_row>(1));
  };
  other->actors.links.put(
    node_id{5}, caf::actor_cast<link_actor>(spawn<recorder>("link", link)));
  for (std::uint16_t i = 0; i < 10; ++i)
    tell(router, leader_change{shard_id{i}, log_term{2}, node_id{5}, true});
  const auto rows = ask<std::vector<frame::presence_row>>(
    spawn<presence_gatherer>(other), presence_query{make_users(300)});
  REQUIRE(rows);
  CHECK(rows->size() == 1);
  CHECK(link->all<presence_query>().size() == 1);
}

TEST_CASE_FIXTURE(with_router, "a presence query without users has no rows") {
  const auto rows = ask<std::vector<frame::presence_row>>(
    spawn<presence_gatherer>(other), presence_query{});
  REQUIRE(rows);
  CHECK(rows->empty());
}

TEST_CASE_FIXTURE(with_router,
                  "a presence query fails if one shard has stopped serving") {
  other->status.presence.set_serving(shard_of(user_id{"user3"}), false);
  const auto rows = ask<std::vector<frame::presence_row>>(
    spawn<presence_gatherer>(other), presence_query{make_users(10)});
  REQUIRE(!rows);
  CHECK(to_errc(rows.error()) == errc::unavailable);
}

TEST_CASE_FIXTURE(with_router,
                  "unknown users are found, in the order of the request") {
  disk->add_user("user1");
  const auto missing
    = ask<std::vector<user_id>>(router, find_users{make_users(3)});
  REQUIRE(missing);
  CHECK(names(*missing) == std::vector<std::string>{"user0", "user2"});
}

namespace {

frame::user_page list(with_router& node, const std::string& after,
                      std::uint32_t limit) {
  const auto page = node.ask<frame::reply>(
    node.router, read_list{all_users_query{}, after, limit});
  REQUIRE(page);
  return get<frame::user_page>(*page);
}

} // namespace

TEST_CASE_FIXTURE(with_router, "users of all shards are listed by name") {
  for (int i = 100; i < 350; ++i)
    disk->add_user("user" + std::to_string(i));
  auto page = list(*this, "", 0);
  CHECK(page.users.size() == limits::list_page_max);
  CHECK(page.users.front().user == user_id{"user100"});
  CHECK(page.next == "user199");
  page = list(*this, page.next, 1000);
  CHECK(page.users.size() == limits::list_page_max);
  CHECK(page.next == "user299");
  page = list(*this, page.next, 50);
  CHECK(page.users.size() == 50);
  CHECK(page.next.empty());
  CHECK(list(*this, "user349", 50).users.empty());
}

TEST_CASE_FIXTURE(with_router, "users on several nodes are merged") {
  const auto heard = std::make_shared<record>();
  heard->respond = [](const caf::message&) {
    const frame::user_page page{
      {{.user = user_id{"bob"}}, {.user = user_id{"dan"}}}, {}};
    return caf::make_message(list_part{page, {"bob", "dan"}});
  };
  other->actors.links.put(
    node_id{5}, caf::actor_cast<link_actor>(spawn<recorder>("link", heard)));
  for (const std::uint16_t shard : {5, 6})
    tell(router, leader_change{shard_id{shard}, log_term{2}, node_id{5}, true});
  run();
  // These users must belong to local shards, because the fake disk returns the
  // users of all shards.
  for (const auto* name : {"ann", "cat", "eve"}) {
    REQUIRE(shard_of(user_id{name}) != shard_id{5});
    REQUIRE(shard_of(user_id{name}) != shard_id{6});
    disk->add_user(name);
  }
  const auto page = list(*this, "", 3);
  REQUIRE(page.users.size() == 3);
  CHECK(page.users[0].user == user_id{"ann"});
  CHECK(page.users[1].user == user_id{"bob"});
  CHECK(page.users[2].user == user_id{"cat"});
  CHECK(page.next == "cat");
  const auto asked = heard->all<read_list>();
  REQUIRE(asked.size() == 1); // one request covers both shards
  CHECK(asked[0].shards == std::vector{shard_id{5}, shard_id{6}});
  CHECK(asked[0].limit == 3);
}

TEST_CASE_FIXTURE(with_router,
                  "users cannot be listed while a shard has no leader") {
  tell(router, leadership{shard_id{9}, false, false, log_term{2}});
  run();
  CHECK(error_of(ask<frame::reply>(router, read_list{})) == errc::unavailable);
}

TEST_CASE_FIXTURE(with_router,
                  "a proposal goes to the replica and its answer comes back") {
  disk->add_user("ann");
  auto bytes = std::make_shared<const std::string>(
    encode_command(set_last_seen{user_id{"ann"}, 5}));
  const auto done
    = ask<apply_result>(router, propose{shard_id{3}, std::move(bytes)});
  REQUIRE(done);
  CHECK(done->fresh);
  CHECK(disk->user(user_id{"ann"})->last_seen_ms == 5);
}

TEST_CASE_FIXTURE(with_router,
                  "after a start, logins wait for the map, but not for ever") {
  const check_token check{user_id{"ann"}, {}};
  other->settings.map_lease_end = 0;
  CHECK(code_of(ask<frame::reply>(router, check)) == errc::unavailable);
  SUBCASE("the map comes") {
    other->settings.map_lease_end = INT64_MAX;
  }
  SUBCASE("the control group has no leader") {
    advance(limits::map_lease);
  }
  CHECK(code_of(ask<frame::reply>(router, check)) == errc::none);
}

TEST_CASE_FIXTURE(with_router,
                  "a request for another node does not occupy a local reader") {
  other->actors.readers.push_back(spawn<fake_reader_impl>(disk, reads));
  const user_id ann{"ann"};
  tell(router, leader_change{shard_of(ann), log_term{2}, node_id{5}, true});
  run();
  const auto first = other->actors.reader();
  CHECK(!ask<storage::credentials_row>(router, read_credentials{ann}));
  CHECK(other->actors.reader() != first);
}

TEST_CASE_FIXTURE(
  with_router, "calls to a shard without a leader are refused without effect") {
  const conv_id conv{"g:1"};
  const conv_call call{conv, user_id{"ann"}, connection_id{1},
                       message(conv, "c")};
  CHECK(other->status.shards_ready == limits::shard_count);
  tell(router, leadership{shard_of(conv), false, false, log_term{2}});
  run();
  CHECK(other->status.shards_ready == limits::shard_count - 1);
  const auto rejected = ask<frame::reply>(router, call);
  CHECK(error_of(rejected) == errc::unavailable);
  const auto users
    = ask<std::vector<user_id>>(router, find_users{make_users(300)});
  REQUIRE(!users);
  CHECK(to_errc(users.error()) == errc::unavailable);
  tell(router, leadership{shard_of(conv), true, true, log_term{3}});
  run();
  CHECK(ask<frame::reply>(router, call));
}

// -- message history requests

namespace {

struct with_histories : with_router {
  with_histories() {
    reads->history
      = [this](const read_history& query) -> caf::result<frame::reply> {
      CHECK(query.user == user_id{"ann"});
      ++read_here;
      if (meanwhile)
        meanwhile();
      if (reader_error != errc::none)
        return caf::make_error(reader_error);
      return frame::reply{frame::history_page{
        get<frame::msg_history>(query.request).conv, {}, true}};
    };
  }

  /// Whether a local reader served the history, rather than the shard's leader.
  bool is_served_locally(frame::msg_history request = {}) {
    request.conv = conv;
    const auto got = ask<frame::reply>(
      router, conv_call{conv, user_id{"ann"}, connection_id{1}, request});
    REQUIRE(got);
    return holds_alternative<frame::history_page>(*got);
  }

  const conv_id conv{"g:1"};
  const shard_id shard = shard_of(conv);
  int read_here = 0;
  errc reader_error = errc::none;
  std::function<void()> meanwhile;
};

} // namespace

TEST_CASE_FIXTURE(with_histories,
                  "history is read locally once the tables are new enough") {
  CHECK_FALSE(is_served_locally()); // there is no replica
  other->status.reads.applied(shard, log_index{3});
  CHECK(is_served_locally());
  other->status.reads.heard({shard, log_index{4}});
  CHECK_FALSE(is_served_locally());
  other->status.reads.applied(shard, log_index{4});
  CHECK(is_served_locally());
  CHECK(read_here == 2);
  CHECK(other->metrics.histories.here == 2);
  CHECK(other->metrics.histories.passed == 2);
}

TEST_CASE_FIXTURE(with_histories,
                  "a linearizable history is read at the leader") {
  other->status.reads.applied(shard, log_index{3});
  frame::msg_history request;
  request.linearizable = true;
  CHECK_FALSE(is_served_locally(request));
  CHECK(read_here == 0);
}

TEST_CASE_FIXTURE(with_histories,
                  "the leader is asked if the local reader refuses") {
  other->status.reads.applied(shard, log_index{3});
  for (const auto why : {errc::not_member, errc::unavailable}) {
    reader_error = why;
    CHECK_FALSE(is_served_locally());
  }
  CHECK(other->metrics.histories.here == 0);
  CHECK(other->metrics.histories.passed == 2);
}

TEST_CASE_FIXTURE(with_histories,
                  "the leader is not asked if the local reader is overloaded") {
  other->status.reads.applied(shard, log_index{3});
  reader_error = errc::overloaded;
  const auto rejected = ask<frame::reply>(
    router, conv_call{conv, user_id{"ann"}, connection_id{1},
                      frame::msg_history{conv, {}, {}, 0}});
  CHECK(error_of(rejected) == errc::overloaded);
  CHECK(other->metrics.histories.passed == 0);
}

TEST_CASE_FIXTURE(
  with_histories,
  "rows that were read while the replica closed are discarded") {
  other->status.reads.applied(shard, log_index{3});
  meanwhile = [this] { other->status.reads.gone(shard); };
  CHECK_FALSE(is_served_locally());
  CHECK(read_here == 1);
}

TEST_CASE_FIXTURE(with_histories,
                  "without a leader, reads are served from stale tables") {
  other->status.reads.applied(shard, log_index{3});
  tell(router, leadership{shard, false, false, log_term{2}});
  run();
  CHECK(is_served_locally());
  reader_error = errc::conv_not_found;
  const auto rejected = ask<frame::reply>(
    router, conv_call{conv, user_id{"ann"}, connection_id{1},
                      frame::msg_history{conv, {}, {}, 0}});
  CHECK(error_of(rejected) == errc::unavailable);
}

TEST_CASE_FIXTURE(
  with_router,
  "the link to the old leader is notified that a shard has moved") {
  const auto heard = std::make_shared<record>();
  const auto join = [&](node_id peer) {
    other->actors.links.put(
      peer, caf::actor_cast<link_actor>(spawn<recorder>("link", heard)));
  };
  join(node_id{5});
  const shard_id shard{3};
  tell(router, leader_change{shard, log_term{2}, node_id{5}, true});
  run();
  CHECK(heard->all<shard_moved>().empty()); // this node was the leader
  tell(router, leader_change{shard, log_term{2}, node_id{5}, true});
  // A leader announcement from an old Raft term is ignored.
  tell(router, leader_change{shard, log_term{1}, node_id{6}, true});
  run();
  CHECK(heard->all<shard_moved>().empty());
  tell(router, leader_change{shard, log_term{3}, node_id{6}, true});
  run();
  const auto moved = heard->all<shard_moved>();
  REQUIRE(moved.size() == 1);
  CHECK(moved[0].shard == shard);
}

// -- routing in the calling actor ---------------------------------------------

namespace {

struct with_caller : with_histories {
  with_caller() {
    fallback->respond = [](const caf::message&) {
      return caf::make_message(frame::reply{frame::done{}});
    };
    other->actors.router
      = caf::actor_cast<router_actor>(spawn<recorder>("router", fallback));
  }

  /// Calls `route_request` in a new actor, and returns the error code.
  errc route(const caf::message& request) {
    auto code = errc::timeout;
    keep(system().spawn([&](caf::event_based_actor* self) {
      auto response = route_request(self, *other, request);
      CHECK_FALSE(response.is_done());
      std::move(response).then(
        [&code](const caf::expected<frame::reply>& result) {
          code = error_of(result);
        });
    }));
    return code;
  }

  const std::shared_ptr<record> fallback = std::make_shared<record>();
};

} // namespace

TEST_CASE_FIXTURE(
  with_caller,
  "a client request bypasses the router, unless its shard has no leader") {
  const user_id ann{"ann"};
  const std::vector requests{
    caf::make_message(
      conv_call{conv, ann, connection_id{1}, message(conv, "c")}),
    caf::make_message(conv_call{conv, ann, connection_id{1},
                                frame::msg_history{conv, {}, {}, 0}}),
    caf::make_message(user_call{ann, connection_id{1}, frame::conv_list{}}),
    caf::make_message(read_list{all_users_query{}, "", 1})};
  other->status.reads.applied(shard, log_index{3});
  for (const auto& request : requests)
    CHECK(route(request) == errc::none);
  CHECK(fallback->rows().empty());
  CHECK(read_here == 1);

  for (const auto id : {shard, shard_of(ann)})
    tell(router, leadership{id, false, false, log_term{2}});
  run();
  for (const auto& request : requests)
    CHECK(route(request) == errc::none);
  CHECK(fallback->rows().size() == requests.size());
}

TEST_CASE_FIXTURE(with_caller, "a token check goes through the router") {
  CHECK(route(caf::make_message(check_token{user_id{"ann"}, {}}))
        == errc::none);
  CHECK(fallback->all<check_token>().size() == 1);
}

} // namespace router_test
