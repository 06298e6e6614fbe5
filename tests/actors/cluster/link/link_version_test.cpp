// Tests cluster links between nodes of different versions.
#include "actors/cluster/link/link_items.hpp"
#include "actors/connection/rights.hpp"
#include "tests/fixtures/cluster/link_pair.hpp"

#include <doctest/doctest.h>

namespace caucus::test::link_version_test {
namespace {

conv_call call_of_version_3() {
  frame::msg_import request{};
  request.messages.emplace_back().hook_creator = user_id{"ann"};
  auto result = call("g:1");
  result.op = request;
  return result;
}

caf::message respond_with_done(const caf::message&) {
  return caf::make_message(frame::reply{frame::done{}});
}

std::string problem_at(two_nodes& nodes,
                       const link_manager_actor& link_manager) {
  const auto all
    = nodes.ask<std::vector<link_report>>(link_manager, read_links_status{});
  REQUIRE(all);
  return all->at(0).problem;
}

/// Encodes one message of a cluster link batch by hand, as another release
/// might send it.
std::string raw_item(link_item_kind kind, std::uint64_t number,
                     version_number version, const std::string& content) {
  std::string bytes;
  byte_writer out{bytes};
  out.u8(static_cast<std::uint8_t>(kind));
  out.u64(number);
  out.u8(version);
  out.bytes(content);
  return bytes;
}

template <class Message>
std::string content_of(const Message& message) {
  std::string bytes;
  REQUIRE(encode_link_message(caf::make_message(message), bytes));
  return bytes;
}

TEST_CASE(
  "a client command is rejected if its fields need a higher cluster version") {
  const auto op = call_of_version_3().op;
  CHECK(rejection_by_version(2, op).code == errc::upgrade_pending);
  CHECK(rejection_by_version(3, op).code == errc::none);
  CHECK(rejection_by_version(2, call("g:1").op).code == errc::none);
}

TEST_CASE_FIXTURE(two_nodes,
                  "a link carries only messages that the older node supports") {
  // The newest version may have no messages of its own yet, so use old
  // versions.
  a.services->settings.program = {2, 2, limits::shard_count};
  b.services->settings.program = {2, 3, limits::shard_count};
  a.got->respond = b.got->respond = respond_with_done;
  connect();
  for (const auto& link : {to_a(), to_b()}) {
    REQUIRE(link);
    CHECK(error_in(ask<frame::reply>(link, call_of_version_3()))
          == errc::upgrade_pending);
    CHECK(ask<frame::reply>(link, call("g:1")));
  }
  CHECK(a.got->all<conv_call>().size() == 1);
  CHECK(a.got->all<link_changed>("router").size()
        == 1); // the link never went down
}

TEST_CASE_FIXTURE(
  two_nodes,
  "without a common version, both nodes report why the link failed") {
  a.services->settings.program = {3, 4, limits::shard_count};
  b.services->settings.program = {1, 2, limits::shard_count};
  connect();
  CHECK_FALSE(to_a());
  CHECK_FALSE(to_b());
  CHECK(
    problem_at(*this, manager_a).ends_with("they have no version in common"));
  CHECK(problem_at(*this, manager_b) == problem_at(*this, manager_a));
}

TEST_CASE_FIXTURE(
  two_nodes,
  "a peer loses its link when it no longer supports the cluster version") {
  b.services->settings.program.highest = oldest_served_version;
  connect();
  const auto link = to_b();
  REQUIRE(link);
  a.services->settings.map.put(
    {.version = 2, .format = {newest_version, limits::shard_count}});
  tell(link, raft_mail{shard_id{1}, {}, {}, "a newer entry"});
  advance(2 * limits::link_retry_max);
  CHECK(b.got->all<raft_mail>().empty());
  CHECK_FALSE(to_b());
  CHECK(problem_at(*this, manager_b).ends_with("run a newer Caucus"));
}

TEST_CASE_FIXTURE(rude_peer,
                  "an unknown request gets an error, and the link goes on") {
  auto kind = link_item_kind::request;
  auto version = first_version;
  auto content = content_of(call("g:1"));
  SUBCASE("a newer version") {
    version = newest_version + 1;
  }
  SUBCASE("a type") {
    content[0] = '\x7f';
  }
  SUBCASE("a field") {
    content += '\x01';
  }
  SUBCASE("a value of an enum") {
    content = content_of(admin_call{static_cast<admin_op>(99), node_id{1}});
  }
  const auto mail = content_of(raft_mail{shard_id{1}, {}, {}, "x"});
  tell(near_end(), link_batch{1, 1,
                              raw_item(kind, 5, version, content)
                                + raw_item(link_item_kind{9}, 0, 1, "?")
                                + raw_item(link_item_kind::post, 0, 1, mail)});
  run();
  CHECK(to_b());
  CHECK(a.got->all<conv_call>().empty());
  CHECK(a.got->all<raft_mail>().size() == 1);
  const auto batch = said->all<link_batch>().at(0);
  link_items_reader items{batch.items};
  link_item item;
  REQUIRE(items.next(item));
  REQUIRE(item.kind == link_item_kind::error);
  CHECK(item.number == 5);
  CHECK(to_errc(item.message.get_as<caf::error>(0)) == errc::upgrade_pending);
  const auto lines = a.services->events.take_all();
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].text.starts_with("msg=link_item_unknown"));
}

TEST_CASE_FIXTURE(rude_peer, "an unknown answer or error code is no success") {
  const auto heard = request_from(to_b(), call("g:1"));
  run();
  const auto batch = said->all<link_batch>().at(0);
  link_item request;
  REQUIRE(link_items_reader{batch.items}.next(request));
  auto kind = link_item_kind::response;
  SUBCASE("an answer") {}
  SUBCASE("an error code") {
    kind = link_item_kind::error;
  }
  tell(near_end(),
       link_batch{1, 1, raw_item(kind, request.number, 1, "\xff?")});
  run();
  CHECK(*heard == errc::internal);
  CHECK(to_b());
}

TEST_CASE("the hello of a newer release may have more fields") {
  const link_hello hello{{1, 9, 64}, {}, {}, {}, {}};
  const auto read = decode_link_message(content_of(hello) + '\x01');
  REQUIRE(read);
  CHECK(read->get_as<link_hello>(0).program == hello.program);
}

} // namespace
} // namespace caucus::test::link_version_test
