// Reads the nodes' databases directly.
#include "tests/simulator/cluster/checks.hpp"

#include "storage/format/keys.hpp"
#include "storage/rocks/rocks_handles.hpp"

#include <fmt/format.h>

namespace caucus::simulator {

namespace {

using storage::data_table;

/// Each row's table and value, by its key within the shard.
using shard_rows = std::map<std::string, std::pair<data_table, std::string>>;

std::string_view name_of_table(data_table table) {
  std::map<data_table, std::string_view> names;
#define CAUCUS_TABLE(number, name, ...) names[data_table::name] = #name;
#include "storage/format/table_list.hpp"
  return names[table];
}
std::string escape(std::string_view bytes) {
  std::string text;
  for (const unsigned char byte : bytes.substr(0, 200))
    text += fmt::format(fmt::runtime(std::isprint(byte) ? "{:c}" : "\\x{:02x}"),
                        byte);
  return text;
}

storage::data_keys keys_of(machine& node, shard_id shard) {
  return storage::data_keys{
    shard,
    storage::read_shard_state(node.db().handles(), shard, nullptr).generation};
}

shard_rows read_rows(machine& node, shard_id shard) {
  const auto keys = keys_of(node, shard);
  const auto prefix = keys.begin();
  shard_rows rows;
  storage::scan_rows(node.db().handles(), prefix, keys.end(),
                     [&](std::string_view key, std::string_view value) {
                       rows[std::string{key.substr(prefix.size())}]
                         = {storage::table_of(key).value(), std::string{value}};
                       return true;
                     });
  return rows;
}

/// A push stays queued while its user has paused notifications.
bool is_paused_push(std::string_view key, std::string_view value, unix_ms now) {
  storage::push_row row;
  return storage::table_of(key) == data_table::push
         && storage::decode(value, row) && row.paused_until_ms > now;
}

std::string find_queued_row(machine& node, shard_id shard) {
  const auto keys = keys_of(node, shard);
  std::string found;
  for (const auto& prefix :
       {keys.outbox(), keys.unpushed(), keys.push(), keys.job(), keys.online()})
    storage::scan_rows(
      node.db().handles(), prefix, storage::end_of(prefix),
      [&](std::string_view key, std::string_view value) {
        if (is_paused_push(key, value, node.services().now()))
          return true;
        found
          = fmt::format("shard {} still has the {} row {} = {}", shard.value(),
                        name_of_table(storage::table_of(key).value()),
                        escape(key.substr(prefix.size())), escape(value));
        return false;
      });
  return found;
}

std::string find_lagging_replica(machines& nodes, const placement_row& placed) {
  log_index newest;
  for (auto& node : nodes)
    newest = std::max(newest, node.db().state().applied(placed.shard));
  for (const auto id : placed.nodes)
    if (const auto own = nodes[id.value()].db().state().applied(placed.shard);
        own != newest)
      return fmt::format("n{} has applied {} of the {} entries of shard {}",
                         id.value(), own.value(), newest.value(),
                         placed.shard.value());
  return {};
}

std::string compare_replicas(machine& left, machine& right, shard_id shard) {
  auto ours = read_rows(left, shard);
  auto theirs = read_rows(right, shard);
  const auto [a, b] = std::ranges::mismatch(ours, theirs);
  if (a == ours.end() && b == theirs.end())
    return {};
  const auto [key, row]
    = b == theirs.end() || (a != ours.end() && *a < *b) ? *a : *b;
  return fmt::format(
    "in shard {}, the {} row {} is '{}' on n{} and '{}' on n{}", shard.value(),
    name_of_table(row.first), escape(key), escape(ours[key].second),
    left.number, escape(theirs[key].second), right.number);
}

} // namespace

std::string find_unfinished_work(machines& nodes) {
  for (auto& node : nodes)
    for (const auto* actor : {"connection", "presence"})
      if (node.running().count_actors(actor) > 0)
        return fmt::format("n{} still has a {} actor", node.number, actor);
  for (auto& node : nodes)
    if (storage::load_scrub_state(node.db().node()).pass.phase
        != scrub_phase::idle)
      return fmt::format("n{} is still scrubbing", node.number);
  const auto map = nodes.front().services().settings.map.get();
  if (!map || map->placement.size() != limits::raft_group_count)
    return "some shards have no placement";
  for (const auto& placed : map->placement)
    if (auto found = find_lagging_replica(nodes, placed); !found.empty())
      return found;
  for (const auto& [shard, holders] : map->placement)
    if (auto found = find_queued_row(nodes[holders.at(0).value()], shard);
        !found.empty())
      return found;
  return {};
}

std::string find_misplaced_leader(machines& nodes) {
  for (auto& node : nodes)
    if (const auto all = node.services().status.obstacles.get(); !all.empty())
      return fmt::format("n{} knows of {} on n{}", node.number,
                         name_of(all.begin()->second),
                         all.begin()->first.value());
  const auto& services = nodes.front().services();
  const auto map = services.settings.map.get();
  for (const auto& [shard, holders] : map->placement)
    if (services.actors.leaders.server(shard) != holders.at(0))
      return fmt::format("n{} does not lead shard {}", holders[0].value(),
                         shard.value());
  return {};
}

std::string find_unknown_obstacle(machines& nodes, machine& degraded,
                                  lead_obstacle expected) {
  const auto& actors = degraded.services().actors;
  for (auto& node : nodes)
    if (node.services().status.obstacles.get()
        != lead_obstacles{{actors.node, expected}})
      return fmt::format("n{} does not see {} on n{} alone", node.number,
                         name_of(expected), degraded.number);
  return {};
}

std::string find_leadership_of(machines& nodes, machine& degraded) {
  const auto& actors = degraded.services().actors;
  if (const auto led = actors.leaders.led_by(actors.node).size();
      led > 0 && nodes.size() > 1)
    return fmt::format("n{} leads {} shards", degraded.number, led);
  return {};
}

std::string find_scrub_alarm(machines& nodes) {
  for (auto& node : nodes) {
    const auto state = storage::load_scrub_state(node.db().node());
    if (node.db().handles().corruption.errors() > 0)
      return fmt::format("n{} has found corruption", node.number);
    if (!state.pass.damage.empty())
      return fmt::format("n{}: {}", node.number, state.pass.damage.front());
    if (!state.outvoted.empty() || !state.disputed.empty())
      return fmt::format("a replica of n{} differs", node.number);
  }
  return {};
}

std::string find_unequal_row(machines& nodes) {
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    const shard_id shard{i};
    std::map<log_index, machine*> first_at;
    for (auto& node : nodes) {
      const auto applied = node.db().state().applied(shard);
      const auto [first, is_new] = first_at.emplace(applied, &node);
      if (is_new || applied == log_index{})
        continue;
      if (auto found = compare_replicas(*first->second, node, shard);
          !found.empty())
        return found;
    }
  }
  return {};
}

} // namespace caucus::simulator
