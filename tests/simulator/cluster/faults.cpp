// Chooses faults, their victims and their moments.
#include "tests/simulator/cluster/faults.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/ask.hpp"

#include <set>

namespace caucus::simulator {

namespace {

constexpr micros last_fault_lead = 200 * millisecond;

std::string format_ms(micros duration) {
  return std::to_string(duration / millisecond) + " ms";
}

/// An event of a conversation that no simulated client is in.
fan_out make_foreign_event(std::size_t bytes) {
  return {std::make_shared<const std::vector<user_id>>(1, user_id{"stranger"}),
          {{std::make_shared<const std::string>(bytes, ' '),
            net::traffic::ephemeral,
            conv_id{"a:foreign"},
            {}}}};
}

} // namespace

fault_injector::fault_injector(data_centre& site, machines& nodes)
  : site_(site), nodes_(nodes), gap_max_(random_.one_of({2, 4, 6}) * second),
    duration_max_(random_.one_of({2, 5, 12}) * second) {
  for (auto count = random_.between(2, 5); count > 0; --count)
    busy_.emplace_back(
      static_cast<std::uint16_t>(random_.below(limits::shard_count)));
  using self = fault_injector;
  std::vector kinds{&self::crash,       &self::crash,       &self::pause,
                    &self::slow_disk,   &self::skew_clock,  &self::disconnect,
                    &self::slow_reader, &self::flood_relays};
  if (site.node_count > 1)
    kinds.insert(kinds.end(),
                 {&self::crash_all, &self::delay, &self::partition,
                  &self::partition, &self::reset_links, &self::move_leaders,
                  &self::drain, &self::shut_down, &self::flood_link,
                  &self::reset_links, &self::move_behind_slow_link,
                  &self::move_behind_slow_link, &self::move_unnoticed});
  for (auto count = random_.between(2, 10); count > 0; --count)
    mix_.push_back(random_.pick(kinds));
}

bool fault_injector::is_busy(shard_id shard) const {
  return std::ranges::count(busy_, shard) > 0;
}

void fault_injector::start(micros duration,
                           std::function<void(const fault&)> on_fault) {
  on_fault_ = std::move(on_fault);
  end_ = loop_.now() + duration;
  plan_next();
  // No later command or fault can hide what this one loses.
  loop_.after(duration - last_fault_lead, [this] { inject(choose_target()); });
  // A purge is no fault, but it truncates Raft logs and rewrites files.
  if (random_.percent(20))
    loop_.after(random_.between(0, duration), [&node = random_.pick(nodes_)] {
      node.http({"POST", "/api/v1/admin/purge", node.admin_token()},
                [](const http_response&) {});
    });
  // Neither is a scrub, but no fault may make it raise an alarm.
  for (auto count = random_.one_of({0, 1, 3}); count > 0; --count)
    loop_.after(random_.between(0, duration), [&node = random_.pick(nodes_)] {
      node.http({"POST", "/api/v1/admin/scrub", node.admin_token()},
                [](const http_response&) {});
    });
}

/// Prefers faults that cause no `resync`, which would repair every client.
void fault_injector::inject_single(std::size_t round) {
  end_ = loop_.now() + second;
  for (auto& node : nodes_)
    node.running().on_message = nullptr;
  if (random_.percent(70))
    starve_actors(second);
  using self = fault_injector;
  std::vector kinds{random_.pick(mix_), &self::flood_relays};
  if (nodes_.size() > 1)
    kinds
      = {&self::move_behind_slow_link,
         &self::flood_link,
         &self::delay,
         &self::move_behind_slow_link,
         random_.pick(mix_),
         &self::delay,
         random_.one_of({&self::move_unnoticed, &self::move_behind_slow_link})};
  const auto kind = kinds[round % kinds.size()];
  const auto leader
    = nodes_[0].services().actors.leaders.server(random_.pick(busy_));
  (this->*kind)(leader ? nodes_[leader->value()] : choose_target());
}

/// Stretches races between the actors of one node from microseconds to many
/// round trips.
void fault_injector::starve_actors(micros duration) {
  const auto longest = random_.one_of({30, 100, 200}) * millisecond;
  const auto percent = random_.one_of<std::size_t>({20, 50});
  for (auto& node : nodes_) {
    auto& running = node.running();
    std::string names;
    for (const auto* name :
         {"applier", "broker", "conversation", "link", "outbox_worker",
          "presence", "pusher", "reader", "replica", "router", "shard"})
      if (random_.percent(percent)) {
        running.starved[name] = longest;
        names += std::string{" "} + name;
      }
    if (names.empty())
      continue;
    loop_.after(duration, [&running] { running.starved.clear(); });
    heal_after(duration + longest, begin(fault_kind::delay, {node.number},
                                         "up to " + format_ms(longest)
                                           + " without CPU for" + names));
  }
}

// -- when and where -----------------------------------------------------------

void fault_injector::plan_next() {
  loop_.after(random_.between(0, gap_max_), [this] {
    if (loop_.now() >= end_)
      return;
    if (random_.percent(40))
      inject(choose_target());
    else
      inject_at_message(random_.one_of(
        {"connection", "conversation", "presence", "sequencer", "log_writer",
         "applier", "outbox_worker", "relay", "pusher", "snapshot_fetch"}));
    plan_next();
  });
}

/// At a random time, most actors are idle. This strikes a node in the middle of
/// some work instead.
void fault_injector::inject_at_message(std::string_view actor) {
  const auto left = std::make_shared<std::int64_t>(random_.between(1, 8));
  for (auto& node : nodes_)
    node.running().on_message = [=, this, &node](std::string_view name) {
      if (name == actor && --*left == 0)
        loop_.after(random_.between(0, random_.one_of({0, 500, 10'000})),
                    [this, &node] { inject(node); });
    };
}

void fault_injector::inject(machine& target) {
  if (loop_.now() < end_ && !target.running().is_dead)
    (this->*random_.pick(mix_))(target);
}

machine& fault_injector::choose_target() {
  auto& any = random_.pick(nodes_);
  const auto leader = any.services().actors.leaders.server(random_.pick(busy_));
  return leader && random_.percent(50) ? nodes_[leader->value()] : any;
}

std::size_t fault_injector::choose_peer(const machine& target) {
  return (target.number + 1 + random_.below(nodes_.size() - 1)) % nodes_.size();
}

fault_injector::directions
fault_injector::choose_routes(const machine& target) {
  const auto count = nodes_.size();
  const auto other = choose_peer(target);
  const bool is_one_link = random_.percent(30);
  std::set side{target.number};
  if (!is_one_link && random_.percent(30))
    side.insert(other);
  enum ways { out, in, both };
  const auto way = random_.one_of({out, in, both, both});
  directions routes;
  for (const auto near : side)
    for (std::size_t far = 0; far < count; ++far) {
      if (side.contains(far) || (is_one_link && far != other))
        continue;
      if (way != in)
        routes.emplace_back(near, far);
      if (way != out)
        routes.emplace_back(far, near);
    }
  return routes;
}

web_socket* fault_injector::choose_socket(machine& target) {
  auto open = target.sockets();
  std::erase_if(open, [](const auto& socket) { return !socket->is_open(); });
  return open.empty() ? nullptr : random_.pick(open).get();
}

micros fault_injector::draw_duration() {
  const auto longest = random_.percent(25) ? second / 2 : duration_max_;
  return std::min(random_.between(millisecond, longest), end_ - loop_.now());
}

action fault_injector::begin(fault_kind kind, std::vector<std::size_t> nodes,
                             const std::string& text) {
  auto label = text + " on";
  for (const auto node : nodes)
    label += " n" + std::to_string(node);
  loop_.trace("FAULT ", label);
  history_.push_back({kind, std::move(nodes), loop_.now()});
  loop_.after(0, std::bind_front(on_fault_, history_.back()));
  return [this, label, index = history_.size() - 1] {
    loop_.trace("HEALED ", label);
    history_[index].end = loop_.now();
  };
}

void fault_injector::heal_after(micros duration, action end, action heal) {
  loop_.after(duration, std::move(end));
  loop_.after(duration, std::move(heal));
}

// -- machines -----------------------------------------------------------------

void fault_injector::crash(machine& target) {
  const bool loses_power = random_.percent(70);
  heal_after(draw_duration(),
             begin(fault_kind::crash, {target.number},
                   loses_power ? "power loss" : "kill -9"),
             [&target] { target.restart(); });
  target.crash(loses_power);
}

void fault_injector::crash_all(machine&) {
  for (auto& node : nodes_)
    if (!node.running().is_dead)
      crash(node);
}

void fault_injector::shut_down(machine& target) {
  const auto end = begin(fault_kind::move, {target.number}, "shutdown");
  target.begin_shutdown();
  const auto longest = in_ms(limits::quiesce_time) * millisecond;
  loop_.after(random_.between(0, longest),
              [this, end, &target, &stopping = target.running()] {
                if (!stopping.is_dead)
                  crash(target);
                end();
              });
}

void fault_injector::pause(machine& target) {
  auto& paused = target.running();
  if (std::exchange(paused.is_paused, true))
    return;
  // Only a long pause triggers the node's stall detection.
  const auto duration = random_.percent(33)
                          ? in_ms(limits::stall_time_max) * millisecond
                              + random_.between(0, 5 * second)
                          : draw_duration();
  heal_after(duration, begin(fault_kind::pause, {target.number}, "pause"),
             [this, &paused] { loop_.resume(paused); });
}

void fault_injector::slow_disk(machine& target) {
  const auto duration = draw_duration();
  const auto extra = random_.one_of({50, 500, 3000}) * millisecond;
  target.drive.slowness += extra;
  loop_.after(duration, [&target, extra] { target.drive.slowness -= extra; });
  // The last slow operation may only just have started.
  heal_after(duration + target.drive.slowness,
             begin(fault_kind::slow_disk, {target.number},
                   "disk slower by up to " + format_ms(extra)));
}

void fault_injector::skew_clock(machine& target) {
  const auto largest = random_.one_of({100, 5000, 120'000});
  const auto jump_ms = random_.between(-largest, largest);
  target.clock_skew_ms += jump_ms;
  heal_after(
    draw_duration(),
    begin(largest > 5000 ? fault_kind::wrong_clock : fault_kind::clock_skew,
          {target.number}, "clock off by " + format_ms(jump_ms * millisecond)),
    [&target, jump_ms] { target.clock_skew_ms -= jump_ms; });
}

// -- clients ------------------------------------------------------------------

void fault_injector::disconnect(machine& target) {
  if (auto* socket = choose_socket(target)) {
    const auto unnoticed = random_.percent(50) ? millisecond : draw_duration();
    heal_after(unnoticed, begin(fault_kind::disconnect, {target.number},
                                "disconnect of " + socket->name()));
    socket->cut(unnoticed);
  }
}

void fault_injector::slow_reader(machine& target) {
  if (auto* socket = choose_socket(target)) {
    const auto duration = draw_duration();
    heal_after(duration, begin(fault_kind::slow_reader, {target.number},
                               "slow reader " + socket->name()));
    socket->stop_reading(duration);
  }
}

// -- the network --------------------------------------------------------------

void fault_injector::change_routes(fault_kind kind, const directions& routes,
                                   network::route change) {
  auto text
    = change.cuts > 0 ? "partition" : "delay of " + format_ms(change.delay);
  if (kind == fault_kind::flood)
    text = "full link, with a " + text;
  std::set<std::size_t> ends;
  for (const auto& [from, to] : routes) {
    text += " " + std::to_string(from) + ">" + std::to_string(to);
    ends.insert({from, to});
  }
  const auto add = [=, this](int sign) {
    for (const auto& [from, to] : routes) {
      site_.links.between(from, to).cuts += sign * change.cuts;
      site_.links.between(from, to).delay += sign * change.delay;
    }
  };
  add(1);
  const auto duration = draw_duration();
  loop_.after(duration, [add] { add(-1); });
  heal_after(duration + change.delay,
             begin(kind, {ends.begin(), ends.end()}, text));
}

void fault_injector::delay(machine& target) {
  const auto extra = random_.one_of({50, 300, 1500}) * millisecond;
  change_routes(fault_kind::delay, choose_routes(target), {.delay = extra});
}

void fault_injector::partition(machine& target) {
  change_routes(fault_kind::partition, choose_routes(target), {.cuts = 1});
}

void fault_injector::reset_links(machine& target) {
  std::vector<std::size_t> all;
  for (const auto& node : nodes_)
    all.push_back(node.number);
  begin(fault_kind::partition, all,
        "reset of the links to " + target.running().name)();
  site_.links.reset_connections(target.number);
}

// -- lasting faults -----------------------------------------------------------

action fault_injector::degrade(machine& target, lead_obstacle how) {
  const bool is_disk = how == lead_obstacle::slow_disk;
  const auto extra = (is_disk ? 700 : 600) * millisecond;
  const auto outbound
    = random_.one_of<micros>({0, extra / 2, extra / 2, extra});
  const auto add = [=, this, &target](int sign) {
    if (is_disk) {
      target.drive.sync_delay += sign * extra;
      return;
    }
    for (const auto& peer : nodes_) {
      site_.links.between(target.number, peer.number).latency
        += sign * outbound;
      site_.links.between(peer.number, target.number).latency
        += sign * (extra - outbound);
    }
  };
  add(1);
  std::vector affected{target.number};
  for (const auto& peer : nodes_)
    if (!is_disk && peer.number != target.number)
      affected.push_back(peer.number);
  const auto end = begin(is_disk ? fault_kind::slow_disk : fault_kind::delay,
                         affected, std::string{"lasting "} + name_of(how));
  return [=, this] {
    add(-1);
    loop_.after(extra, end);
  };
}

// -- other users' traffic -----------------------------------------------------

/// Spends the relays' delivery budgets, so that they queue the clients' events.
void fault_injector::flood_relays(machine& target) {
  heal_after(second,
             begin(fault_kind::flood, {target.number}, "flood of events"));
  const auto event = caf::make_message(make_foreign_event(1));
  target.running().after(
    random_.between(0, 50 * millisecond),
    [event, &actors = target.services().actors] {
      for (const auto& relay : actors.relays)
        for (std::size_t i = 0; i < 3 * limits::turn_deliveries_min; ++i)
          caf::anon_send(caf::actor_cast<caf::actor>(relay), event);
    });
}

/// Uses up a slow link's credit, so that it drops the clients' events.
void fault_injector::flood_link(machine& target) {
  const auto peer = choose_peer(target);
  change_routes(fault_kind::flood, {{peer, target.number}},
                {.delay = 300 * millisecond});
  const node_id id{static_cast<std::uint16_t>(peer)};
  const auto fill = [id, &links = target.services().actors.links,
                     event = make_foreign_event(limits::link_batch_bytes_max)] {
    if (const auto link = links.find(id))
      for (std::size_t sent = 0; sent <= limits::link_credit_bytes;
           sent += limits::link_batch_bytes_max)
        caf::anon_send(link, event);
  };
  // Each acknowledgement returns some credit.
  for (micros time = 0; time < 400 * millisecond; time += 50 * millisecond)
    target.running().after(time, fill);
}

// -- moving shards ------------------------------------------------------------

void fault_injector::move_leaders(machine& target) {
  transfer_leaders(target, choose_peer(target));
}

/// Moves all or some leaderships to voters other than node `avoided`.
void fault_injector::transfer_leaders(machine& target, std::size_t avoided) {
  heal_after(in_ms(limits::leadership_transfer_timeout) * millisecond,
             begin(fault_kind::move, {target.number}, "leadership transfers"));
  const auto& actors = target.services().actors;
  const auto percent = random_.one_of<std::size_t>({60, 100});
  target.running().system().spawn(
    [this, &actors, avoided, percent](caf::event_based_actor* self) {
      for (const auto& led : actors.leaders.led_by(actors.node)) {
        if (!random_.percent(percent))
          continue;
        const auto replica = actors.replicas[led.shard.value()];
        ask(self, replica, read_status{led.shard})
          .then([=, this](const caf::expected<replica_status>& status) {
            if (!status)
              return;
            auto others = status->members;
            std::erase_if(others, [&](const auto& one) {
              return !one.voter || one.id == status->self
                     || node_of(one.id).value() == avoided;
            });
            if (!others.empty())
              caf::anon_send(replica, transfer_leader{status->shard,
                                                      random_.pick(others).id});
          });
      }
    });
}

/// Lets a new leader's messages overtake those of its predecessor.
void fault_injector::move_behind_slow_link(machine& target) {
  const auto peer = choose_peer(target);
  change_routes(fault_kind::delay, {{target.number, peer}},
                {.delay = random_.one_of({200, 600}) * millisecond});
  loop_.after(random_.between(0, 150 * millisecond), [this, &target, peer] {
    if (!target.running().is_dead)
      transfer_leaders(target, peer);
  });
}

/// Lets a leader hear of its successor from a third node first.
void fault_injector::move_unnoticed(machine& target) {
  const auto peer = choose_peer(target);
  change_routes(fault_kind::delay, {{peer, target.number}},
                {.delay = random_.one_of({200, 600}) * millisecond});
  auto avoided = choose_peer(target);
  while (avoided == peer) // a cluster has at least three nodes
    avoided = choose_peer(target);
  transfer_leaders(target, avoided);
}

/// With spare nodes, draining moves replicas, and undraining moves them back.
void fault_injector::drain(machine& target) {
  if (std::exchange(is_draining_, true))
    return;
  const auto end = begin(fault_kind::move, {target.number}, "drain");
  const auto path = "/api/v1/admin/nodes/" + std::to_string(target.number);
  target.http(
    {"POST", path + "/drain", target.admin_token()},
    [=, this,
     until = loop_.now() + draw_duration()](const http_response& response) {
      // A request that has failed may still take effect, until faults end.
      const auto time = response.status == 200 ? until : end_ + 5 * second;
      loop_.after(time - loop_.now(), [=, this] { undrain(path, end); });
    });
}

void fault_injector::undrain(const std::string& path, const action& end) {
  auto& via = random_.pick(nodes_);
  via.http({"POST", path + "/undrain", via.admin_token()},
           [=, this](const http_response& response) {
             if (response.status != 200)
               return loop_.after(second / 2,
                                  [=, this] { undrain(path, end); });
             is_draining_ = false;
             end();
           });
}

} // namespace caucus::simulator
