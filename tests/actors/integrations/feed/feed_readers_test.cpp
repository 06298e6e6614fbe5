// Tests how stored event feed records become JSON events, and how the router
// collects them from all shards.
#include "actors/reading/feed_queries.hpp"
#include "actors/reading/reader.hpp"
#include "actors/services/partial_results.hpp"
#include "actors/shard/routing/router.hpp"
#include "model/limits.hpp"
#include "model/limits/feed.hpp"
#include "tests/fixtures/actors/deterministic.hpp"
#include "tests/fixtures/actors/noop_handlers.hpp"
#include "tests/fixtures/state_filler.hpp"

#include <doctest/doctest.h>

namespace feed_readers_test {

using namespace caucus;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id tea{"g:1"};

/// Returns an event's name. The JSON must begin with `{"ev":"`.
std::string name_of(const std::string& json) {
  return json.substr(7, json.find('"', 7) - 7);
}

struct with_tables {
  feed_part read(feed_start from, std::size_t limit = 100,
                 std::vector<std::string> types = {}) {
    from.shard = shard_of(tea);
    return load_feed(store, {{}, {from}, limit, std::move(types)});
  }

  static std::string names(const feed_part& part) {
    std::string all;
    for (const auto& event : part.events)
      all += name_of(event.json) + " ";
    return all;
  }

  test::shard_disk disk;
  storage::state_store& store = disk.db->state();
  test::state_filler fill{*disk.db};
};

} // namespace

TEST_CASE_FIXTURE(with_tables, "feed events carry the current content") {
  fill.put(shard_of(tea), create_conversation{
                            tea, conv_kind::group, ann, "tea", {ann, bob}, 1});
  fill.talk(tea, ann, 2);
  fill.put(shard_of(tea), edit_message{tea, ann, message_seq{1}, "{\"b\":2}",
                                       message_id{1ULL << 60}});
  const auto part = read({.position = 0});
  REQUIRE(part.events.size() == 4);
  CHECK(names(part) == "conv.added message message message.edited ");
  CHECK(part.events[0].json.find("\"members\":[\"ann\",\"bob\"]")
        != std::string::npos);
  CHECK(part.events[1].json.find("\"body\":{\"b\":2}") != std::string::npos);
  CHECK(part.events[3].json.find("\"body\":{\"b\":2}") != std::string::npos);
  CHECK_FALSE(part.more);
  REQUIRE(part.shards.size() == 1);
  const auto& shard = part.shards.front();
  CHECK(shard.begin == 0);
  CHECK(shard.next == position_of(log_index{5}, 0));

  const auto none = read({.position = shard.next});
  CHECK(none.events.empty());
  CHECK(none.shards.front().next == shard.next);
  const auto now = read({});
  CHECK(now.events.empty());
  CHECK(now.shards.front().begin == shard.next);
  // A cursor beyond the end of the event feed is kept, because the node that
  // responds may be a former leader that lacks the newest events.
  const auto ahead = read({.position = shard.next + 99});
  CHECK(ahead.events.empty());
  CHECK(ahead.shards.front().next == shard.next + 99);
}

TEST_CASE_FIXTURE(with_tables, "every kind of change has its event") {
  const auto here = shard_of(tea);
  const message_seq first{1};
  std::uint64_t last = 0;
  const auto next = [&last] {
    return snowflake::make(snowflake::epoch_ms + unix_ms(++last) * 1000,
                           node_id{1}, 0);
  };
  const std::vector<command> commands{
    create_conversation{tea, conv_kind::group, ann, "tea", {ann}, 1},
    append_message{tea, ann, "c1", "{}", {}, next()},
    edit_message{tea, ann, first, "{\"b\":2}", next()},
    react_message{tea, ann, first, "+1", true, next()},
    pin_message{tea, ann, first, true, next()},
    add_group_members{tea, ann, {bob}, next()},
    set_roles{tea, ann, {bob}, member_role::admin, next()},
    update_conversation{.conv = tea, .from = ann, .title = "T", .id = next()},
    remove_group_members{tea, ann, {bob}, next()},
    delete_message{tea, ann, first, next()},
    import_messages{
      tea,
      {{.id = next(), .from = bob, .cid = "old", .body = "{}", .ts = 5}},
      true},
  };
  for (const auto& one : commands)
    CHECK(fill.put(here, one).fresh);
  const auto part = read({.position = 0});
  CHECK(names(part)
        == "conv.added message message.edited message.reaction message.pinned "
           "conv.member_added conv.updated conv.updated conv.member_removed "
           "message.deleted message ");
  const auto& old = part.events.back().json;
  CHECK(old.find("\"ts\":5,\"from\":\"bob\"") != std::string::npos);
  CHECK(old.find("\"imported\":true") != std::string::npos);
  CHECK(fill.put(here, delete_conversation{tea, ann, true, 9}).fresh);
  CHECK(names(read({.position = 0})) == "conv.removed ");
}

TEST_CASE_FIXTURE(with_tables, "new and changed users have their events") {
  const auto home = shard_of(ann);
  fill.put(home, create_user{ann, "Ann", "", 1});
  fill.put(home, put_user{.user = ann, .name = "Anna", .now_ms = 2});
  const auto part = load_feed(store, {{}, {{home, 0}}, 100});
  CHECK(names(part) == "user.changed user.changed ");
}

TEST_CASE_FIXTURE(with_tables, "a page ends at its limit") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 5);
  const auto part = read({.position = 0}, 2);
  CHECK(names(part) == "conv.added message ");
  CHECK(part.more);
  const auto rest = read({.position = part.shards.front().next});
  CHECK(rest.events.size() == 4);
}

TEST_CASE_FIXTURE(with_tables, "a filter skips events of other types") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 5);
  fill.put(shard_of(tea),
           pin_message{tea, ann, message_seq{1}, true, message_id{1ULL << 60}});
  CHECK(names(read({.position = 0}, 100, {"message.pinned", "x"}))
        == "message.pinned ");
  const auto none = read({.position = 0}, 100, {"mess"});
  CHECK(none.events.empty());
  CHECK(none.shards.front().next == read({.position = 0}).shards.front().next);
}

TEST_CASE_FIXTURE(with_tables, "a reader can begin at a time") {
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 50); // one message per millisecond
  const auto at = snowflake::epoch_ms;
  const auto count
    = [&](unix_ms since) { return read({.since = since}).events.size(); };
  CHECK(count(0) == 51);
  CHECK(count(at + 1) == 50);
  CHECK(count(at + 20) == 31);
  CHECK(count(at + 50) == 1);
  CHECK(count(at + 51) == 0);
}

TEST_CASE_FIXTURE(
  with_tables,
  "an event with a wrong timestamp does not keep older events from expiring") {
  constexpr unix_ms ahead = 4'000'000'000'000;
  fill.put(shard_of(tea), create_conversation{
                            tea, conv_kind::group, ann, "", {ann, bob}, ahead});
  fill.talk(tea, ann, 50);
  CHECK(read({.since = snowflake::epoch_ms + 51}).events.empty());
}

namespace {

/// A fixture with the router actor and a real disk reader. This node leads all
/// shards.
struct with_node : test::deterministic, with_tables {
  with_node() {
    services->now = [] { return unix_ms{1}; };
    services->actors.readers
      = {keep(spawn_reader(system(), &store, disk.log.get(),
                           disk.fatal.handler(), &services->status.reads))};
    services->actors.shards.resize(limits::raft_group_count);
    services->actors.replicas.resize(limits::raft_group_count);
    services->settings.map.put({.version = 1, .cluster = cluster_id{77}});
    router = keep(spawn_router(system(), services));
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      lead(shard_id{i}, true);
  }
  ~with_node() { services->actors.clear(); }

  void lead(shard_id shard, bool yes) {
    tell(router, leadership{shard, yes, yes, log_term{1}});
    run();
  }

  caf::expected<frame::reply> list(frame::event_list request) {
    return ask<frame::reply>(router, list_events{std::move(request)});
  }
  frame::event_page page(frame::event_list request) {
    const auto got = list(std::move(request));
    REQUIRE(got);
    return get<frame::event_page>(*got);
  }

  services_ptr services = std::make_shared<node_services>();
  router_actor router;
};

} // namespace

namespace {

/// A node whose clients long-poll the event feed. A relay actor, which delivers
/// events to connections, notifies the router of new ones.
struct with_readers : with_node {
  using response = std::shared_ptr<std::optional<caf::expected<frame::reply>>>;

  response wait(frame::event_list request, cancel_token by = {},
                user_id key = ann) {
    request.wait_s = 20;
    auto got = std::make_shared<response::element_type>();
    system().spawn([got, whom = router, query = list_events{request, key, by}](
                     caf::event_based_actor* self) {
      self->request(whom, caf::infinite, query)
        .then([got](const frame::reply& reply) { got->emplace(reply); },
              [got](const caf::error& why) { got->emplace(why); });
    });
    run();
    return got;
  }

  static std::string names(const response& got) {
    std::string all;
    REQUIRE(got->has_value());
    REQUIRE(**got);
    for (const auto& event : get<frame::event_page>(***got).events)
      all += name_of(event.json) + " ";
    return all;
  }

  void announce(std::string frame, net::traffic kind) {
    tell(
      router,
      delivery{
        {std::make_shared<const std::string>(std::move(frame)), kind, {}, {}}});
    run();
  }
  void announce() { announce("", net::traffic::message); }
};

} // namespace

TEST_CASE_FIXTURE(with_readers, "a reader waits until something happens") {
  const auto got = wait({});
  CHECK(services->status.feed_awaited.load() == node_status::stored_event);
  // Clear the flag, as a relay actor does when it reports an event.
  services->status.feed_awaited = 0;
  advance(std::chrono::seconds{5});
  CHECK(services->status.feed_awaited.load()
        == 0); // the feed is not polled while there are no events
  CHECK_FALSE(got->has_value());
  fill.converse(tea, {ann, bob});
  announce();
  CHECK(names(got) == "conv.added ");
}

TEST_CASE_FIXTURE(with_readers, "a long poll ends at the requested timeout") {
  const auto got = wait({});
  advance(std::chrono::seconds{19});
  CHECK_FALSE(got->has_value());
  advance(std::chrono::seconds{1});
  CHECK(names(got).empty());
}

TEST_CASE_FIXTURE(with_readers, "filtered events seldom wake a reader") {
  const auto got = wait({.types = {"message.pinned"}});
  fill.converse(tea, {ann, bob});
  announce(); // the first wake-up reads the feed immediately
  fill.talk(tea, ann, 1);
  fill.put(shard_of(tea),
           pin_message{tea, ann, message_seq{1}, true, message_id{1ULL << 60}});
  announce();
  CHECK_FALSE(got->has_value());
  advance(limits::feed_pause);
  CHECK(names(got) == "message.pinned ");
}

TEST_CASE_FIXTURE(with_readers, "a reader waits while a shard has no leader") {
  const auto begin = page({});
  const auto got = wait({.after = begin.next});
  lead(shard_of(tea), false);
  announce();
  advance(std::chrono::seconds{1});
  CHECK_FALSE(got->has_value());
  fill.converse(tea, {ann, bob});
  lead(shard_of(tea), true);
  advance(limits::feed_pause);
  CHECK(names(got) == "conv.added ");
}

TEST_CASE_FIXTURE(with_readers,
                  "a new leader may have events that no relay announced") {
  const auto got = wait({});
  fill.converse(tea, {ann, bob});
  lead(shard_of(tea), false);
  CHECK_FALSE(got->has_value());
  lead(shard_of(tea), true);
  CHECK(names(got) == "conv.added ");
}

TEST_CASE_FIXTURE(with_readers,
                  "a reader asks again if a node did not answer") {
  const auto begin = page({});
  const auto works = services->actors.readers;
  services->actors.readers
    = {keep(spawn_reader(system(), &store, disk.log.get(), disk.fatal.handler(),
                         &services->status.reads))};
  caf::anon_send_exit(services->actors.readers[0],
                      caf::exit_reason::user_shutdown);
  run();
  const auto got = wait({.after = begin.next});
  services->actors.readers = works;
  fill.converse(tea, {ann, bob});
  CHECK_FALSE(got->has_value());
  advance(limits::feed_retry);
  CHECK(names(got) == "conv.added ");
}

TEST_CASE_FIXTURE(
  with_readers, "receipts, typing and presence are returned only on request") {
  const auto all = wait({});
  CHECK((services->status.feed_awaited & node_status::live_event) == 0);
  const auto some = wait({.types = {"typing", "message"}});
  CHECK((services->status.feed_awaited & node_status::live_event) != 0);
  const std::string mark = R"({"ev":"mark","conv":"g:1"})";
  const std::string typing = R"({"ev":"typing","conv":"g:1"})";
  announce(mark, net::traffic::ephemeral);
  CHECK_FALSE(some->has_value());
  announce(typing, net::traffic::ephemeral);
  CHECK(names(some) == "typing ");
  const auto& page = get<frame::event_page>(***some);
  CHECK(page.events.at(0).cursor == page.next);
  CHECK_FALSE(all->has_value());
  CHECK((services->status.feed_awaited & node_status::live_event) == 0);
}

TEST_CASE_FIXTURE(with_readers,
                  "one API key gets a fifth of the long-poll slots") {
  const auto client = cancel_token::of_client();
  for (std::size_t i = 0; i < limits::feed_readers.size / 5; ++i)
    CHECK_FALSE(wait({}, client)->has_value());
  const auto rejected = wait({});
  REQUIRE(rejected->has_value());
  CHECK(to_errc((*rejected)->error()) == errc::overloaded);
  // Another API key and the webhooks have their own quotas.
  for (const auto& other : {user_id{"crm"}, user_id{}})
    CHECK_FALSE(wait({}, {}, other)->has_value());
  client.leave();
  CHECK_FALSE(wait({})->has_value());
}

TEST_CASE_FIXTURE(with_readers, "little memory allows fewer long polls") {
  services->cache_percent = 25;
  for (std::size_t i = 0; i < limits::feed_readers.size / 4 / 5; ++i)
    CHECK_FALSE(wait({})->has_value());
  const auto rejected = wait({});
  REQUIRE(rejected->has_value());
  CHECK(to_errc((*rejected)->error()) == errc::overloaded);
}

TEST_CASE_FIXTURE(with_readers, "feed reads beyond the limit are queued") {
  // This reader holds its requests, and fails them on `flush`.
  const auto held = std::make_shared<std::vector<caf::response_promise>>();
  const auto reader = keep(system().spawn([held](caf::event_based_actor* self) {
    return caf::behavior{[held, self](const read_feed&) {
                           held->push_back(self->make_response_promise());
                           return caf::delegated<feed_part>{};
                         },
                         [held](caf::flush_atom) {
                           for (auto& request : std::exchange(*held, {}))
                             request.deliver(
                               caf::make_error(errc::unavailable));
                         }};
  }));
  services->actors.readers = {caf::actor_cast<reader_actor>(reader)};
  response last;
  for (std::size_t i = 0; i <= limits::feed_reads_max; ++i)
    last = wait({});
  for (const auto reads : {limits::feed_reads_max, std::size_t{1}}) {
    CHECK(held->size() == reads);
    CHECK_FALSE(last->has_value());
    tell(reader, caf::flush_atom_v);
    run();
  }
  CHECK(last->has_value());
}

TEST_CASE("results that wait for a slower node share a memory limit") {
  const std::string page(limits::page_bytes_max, 'x');
  const auto pool = std::make_shared<memory_pool>();
  pool->size = to_bytes(page).size();
  const std::vector<task_source<std::string>> nodes(4);
  std::vector<task<std::string>> requests;
  for (const auto& node : nodes)
    requests.push_back(node.get_task());
  std::string outcomes;
  for (auto& request : limit_partial_results(pool, std::move(requests)))
    std::move(request).then([&](const caf::expected<std::string>& part) {
      outcomes += part ? "kept " : "dropped ";
    });
  nodes[3].succeed(page);
  nodes[2].succeed(page);
  CHECK(pool->used.load() == pool->size);
  nodes[1].succeed("small");
  nodes[0].succeed(page);
  CHECK(outcomes == "kept dropped kept kept ");
  CHECK(pool->used.load() == 0);
}

TEST_CASE_FIXTURE(with_readers,
                  "a long poll ends when its client disconnects") {
  const auto client = cancel_token::of_client();
  const auto got = wait({}, client);
  client.leave();
  announce();
  CHECK(got->has_value());
}

TEST_CASE_FIXTURE(with_node, "nothing is read for a disconnected client") {
  const auto client = cancel_token::of_client();
  const list_events query{{}, ann, client};
  CHECK(ask<frame::reply>(router, query));
  client.leave();
  CHECK_FALSE(ask<frame::reply>(router, query));
}

TEST_CASE_FIXTURE(with_node, "pages have every event once and in order") {
  const auto begin = page({});
  CHECK(begin.events.empty());
  std::vector<conv_id> convs;
  for (int i = 0; i < 10; ++i) {
    convs.push_back(conv_id{"g:" + std::to_string(i)});
    fill.converse(convs.back(), {ann, bob});
  }
  for (const auto& conv : convs)
    fill.talk(conv, ann, 5);
  std::map<std::string, std::string> found; // the seqs of each conversation
  std::size_t count = 0;
  auto next = begin.next;
  for (;;) {
    const auto got = page({.after = next, .limit = 7});
    if (got.events.empty())
      break;
    CHECK(got.events.size() <= 7);
    for (const auto& [json, cursor] : got.events) {
      ++count;
      const auto seq = json.find("\"seq\":");
      const auto conv = json.substr(json.find("\"conv\":") + 8, 3);
      if (seq != std::string::npos)
        found[conv] += json[seq + 6];
    }
    next = got.next;
  }
  CHECK(count == 60);
  for (const auto& conv : convs)
    CHECK(found[conv.value()] == "12345");
  // Reading from an event's cursor returns the events after that event.
  const auto first = page({.after = begin.next, .limit = 3});
  const auto second = page({.after = first.events[0].cursor, .limit = 2});
  REQUIRE(second.events.size() == 2);
  CHECK(second.events[0].json == first.events[1].json);
}

TEST_CASE_FIXTURE(with_node,
                  "a shard without a leader delays only its events") {
  const auto begin = page({});
  fill.converse(tea, {ann, bob});
  lead(shard_of(tea), false);
  const auto rejected = list({.after = begin.next});
  REQUIRE_FALSE(rejected);
  CHECK(rejected.error() == errc::unavailable);
  CHECK_FALSE(list({})); // the end of that shard's feed is unknown
  const conv_id other{"g:2"};
  REQUIRE(shard_of(other) != shard_of(tea));
  fill.converse(other, {ann, bob});
  const auto got = page({.after = begin.next});
  REQUIRE(got.events.size() == 1);
  CHECK(got.events[0].json.find("g:2") != std::string::npos);
  lead(shard_of(tea), true);
  const auto late = page({.after = got.next});
  REQUIRE(late.events.size() == 1);
  CHECK(late.events[0].json.find("g:1") != std::string::npos);
}

TEST_CASE_FIXTURE(with_node, "a filter reads on until it finds something") {
  const auto begin = page({});
  fill.converse(tea, {ann, bob});
  fill.talk(tea, ann, 350);
  fill.put(shard_of(tea),
           pin_message{tea, ann, message_seq{1}, true, message_id{1ULL << 60}});
  const auto got
    = page({.after = begin.next, .limit = 1, .types = {"message.pinned"}});
  REQUIRE(got.events.size() == 1);
  CHECK(page({.after = got.next}).events.empty());
}

TEST_CASE_FIXTURE(
  with_node, "no cursor expires while the node does not know its cluster") {
  const auto begin = page({});
  services->settings.map.put({});
  const auto rejected = list({.after = begin.next});
  REQUIRE_FALSE(rejected);
  CHECK(rejected.error() == errc::unavailable);
}

TEST_CASE_FIXTURE(with_node, "a malformed cursor is refused") {
  const auto rejected = list({.after = "nonsense"});
  REQUIRE_FALSE(rejected);
  CHECK(rejected.error() == errc::bad_request);
}

} // namespace feed_readers_test
