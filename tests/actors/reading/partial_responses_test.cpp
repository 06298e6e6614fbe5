// Tests how a query is split between nodes, and their answers merged.
#include "actors/reading/partial_responses.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <optional>

namespace scatter_test {

using namespace caucus;

namespace {

using memberships = std::vector<membership_row>;
using rows = std::vector<frame::conv_summary>;

memberships named(const std::vector<std::string>& names) {
  memberships out;
  for (const auto& name : names)
    out.push_back({.conv = conv_id{name}});
  return out;
}

/// Places conversations whose id starts with "a" on node 1, and with "b" on
/// node 2. Others have no node.
std::optional<node_id> where(const membership_row& membership) {
  switch (membership.conv.value()[0]) {
    case 'a': return node_id{1};
    case 'b': return node_id{2};
    default: return std::nullopt;
  }
}

frame::conv_summary row(const std::string& name, std::size_t bytes = 0) {
  frame::conv_summary out;
  out.conv.conv = conv_id{name};
  if (bytes > 0)
    out.last
      = conv_entry{.content = message_entry{.body = std::string(bytes, 'x')}};
  return out;
}

std::vector<std::string> ids(const rows& all) {
  std::vector<std::string> out;
  for (const auto& one : all)
    out.push_back(one.conv.conv.value());
  return out;
}

sync_rows synced(const std::vector<std::string>& names, bool more) {
  sync_rows out;
  for (const auto& name : names)
    out.rows.emplace_back().summary = row(name);
  out.more = more;
  return out;
}

std::vector<std::string> ids(const sync_rows& all) {
  std::vector<std::string> out;
  for (const auto& one : all.rows)
    out.push_back(one.summary.conv.conv.value());
  return out;
}

using list = std::vector<std::string>;

} // namespace

TEST_CASE(
  "each node is asked once, for its own users, in the order of the request") {
  const auto all = named({"a1", "b1", "a2", "b2"});
  const auto shared = group_by_node(all, where);
  CHECK(shared.nodes == std::vector{node_id{1}, node_id{2}});
  CHECK(shared.parts[0].size() == 2);
  CHECK(shared.parts[1][1].conv == conv_id{"b2"});
  CHECK(!shared.lacks_node);
}

TEST_CASE("the whole query waits if one part has no node") {
  CHECK(group_by_node(named({"a1", "?"}), where).lacks_node);
}

TEST_CASE("users that no node knows are returned as missing, in the order of "
          "the request") {
  const auto missing = missing_users(
    {user_id{"d"}, user_id{"a"}, user_id{"c"}, user_id{"b"}},
    {{user_row{.user = user_id{"a"}}}, {user_row{.user = user_id{"b"}}}});
  CHECK(missing == std::vector{user_id{"d"}, user_id{"c"}});
}

TEST_CASE("members from all nodes are sorted and listed once") {
  CHECK(merge_members(
          {{user_id{"b"}, user_id{"c"}}, {user_id{"a"}, user_id{"b"}}}, 9)
        == std::vector{user_id{"a"}, user_id{"b"}, user_id{"c"}});
}

TEST_CASE("rows come in the order of the request, without missing ones") {
  const auto all = named({"a1", "b1", "a2", "b2", "a3"});
  const auto shared = group_by_node(all, where);
  const auto merged = merge_summaries(
    shared, all, {{row("a1"), row("a3")}, {row("b1"), row("b2")}});
  CHECK(ids(merged) == list{"a1", "b1", "b2", "a3"});
}

TEST_CASE("the list ends where a node's full page ends") {
  const auto all = named({"a1", "b1", "a2", "a3", "b2"});
  const auto shared = group_by_node(all, where);
  const auto merged = merge_summaries(
    shared, all,
    {{row("a1", limits::page_bytes_max - 1000), row("a2", 1000)},
     {row("b1"), row("b2")}});
  // The merged list stops early, because node 1's response was full and may
  // have omitted conversation a3.
  CHECK(ids(merged) == list{"a1", "b1"});
}

TEST_CASE("the whole list stays below the byte limit of one page") {
  const auto all = named({"a1", "b1", "a2", "b2"});
  const auto shared = group_by_node(all, where);
  const auto third = limits::page_bytes_max / 3;
  const auto merged = merge_summaries(shared, all,
                                      {{row("a1", third), row("a2", third)},
                                       {row("b1", third), row("b2", third)}});
  CHECK(ids(merged).size() < 4);
  CHECK(ids(merged).size() >= 2);
}

TEST_CASE("sync continues after the node whose page was full") {
  const auto all = named({"a1", "b1", "a2", "b2", "a3", "b3"});
  const auto shared = group_by_node(all, where);
  const auto merged = merge_sync(
    shared, all, {synced({"a1", "a2"}, true), synced({"b2", "b3"}, false)});
  // The merged response omits conversation b3, because a3 comes before it and
  // has not been read yet.
  CHECK(ids(merged) == list{"a1", "a2", "b2"});
  CHECK(merged.more);
}

TEST_CASE("sync is complete if no node's page was full") {
  const auto all = named({"a1", "b1", "a2"});
  const auto shared = group_by_node(all, where);
  const auto merged
    = merge_sync(shared, all, {synced({"a2"}, false), synced({}, false)});
  CHECK(ids(merged) == list{"a2"});
  CHECK(!merged.more);
}

} // namespace scatter_test
