// Tells the other nodes that corruption terminates this node, or keeps it from
// starting.
#include "apps/caucusd/health/damage_notice.hpp"

#include "actors/cluster/control/controller.hpp"
#include "actors/cluster/link/remoting.hpp"
#include "actors/runtime/scheduler.hpp"
#include "apps/caucusd/bootstrap/neighbours.hpp"
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/node.hpp"
#include "cluster/health/checks.hpp"
#include "cluster/map_rules.hpp"
#include "cluster/node_label.hpp"
#include "model/limits.hpp"
#include "model/limits/scrub.hpp"
#include "storage/rocks/corruption_record.hpp"
#include "support/last_words.hpp"

#include <atomic>
#include <set>
#include <thread>
#include <vector>

namespace caucus::node {

namespace {

std::atomic<const damage_notice*> notice_of_process{nullptr};

/// Greets each peer on a thread of its own, so that an unreachable peer delays
/// no other. The destructor waits for them.
class damage_messengers {
public:
  explicit damage_messengers(caf::actor_system& system) : system_(system) {}

  void send(const std::string& address, const cluster::greeting& notice) {
    if (address == notice.row.cluster_address
        || told_.size() >= limits::discovery_addresses_max
        || !told_.insert(address).second)
      return;
    threads_.emplace_back([this, address, notice] {
      // The cluster version may be unreadable, so ask what the peer decodes.
      auto plain = notice;
      plain.damage.clear();
      const auto peer = ask_for_greeting(system_, address, plain);
      // A peer that misses the notice shows this node as down.
      if (peer && peer->program.highest >= version_1_3)
        (void)ask_for_greeting(system_, address, notice);
    });
  }

private:
  caf::actor_system& system_;
  std::set<std::string> told_;
  std::vector<std::jthread> threads_;
};

void send_damage_to_members(caf::actor_system& system, cluster::greeting notice,
                            const cluster_map& map, const node_row& self) {
  notice.cluster = map.cluster;
  notice.row = self;
  damage_messengers messengers{system};
  for (const auto& row : map.nodes)
    if (row.state != node_state::removed)
      messengers.send(row.cluster_address, notice);
}

void send_damage_by_discovery(caf::actor_system& system,
                              cluster::greeting notice,
                              const cluster_config& options) {
  net::discovery discovery{discovery_of(options)};
  if (!discovery.start())
    return;
  damage_messengers messengers{system};
  const auto until = steady_ms() + in_ms(limits::discovery_listen_time);
  for (; steady_ms() < until; discovery.rediscover())
    for (const auto& seen :
         discovery.found(limits::discovery_response_interval)) {
      notice.row.cluster_address = discovery.own_address();
      messengers.send(seen.address, notice);
    }
}

/// Returns the member that has sent the greeting, or null.
const node_row* find_damaged_member(const cluster_map& map,
                                    const cluster::greeting& visitor) {
  if (visitor.cluster != cluster_id{})
    return visitor.cluster == map.cluster
             ? cluster::find_node(map, visitor.row.node)
             : nullptr;
  const auto found = std::ranges::find_if(map.nodes, [&](const node_row& row) {
    return row.cluster_address == visitor.row.cluster_address
           && row.state != node_state::removed && !row.is_superseded;
  });
  return found == map.nodes.end() ? nullptr : &*found;
}

} // namespace

damage_notice::damage_notice(const config& options) : options_(options) {
  notice_of_process = this;
  last_words = [] {
    // The failing thread may belong to an actor, which must not block on
    // others.
    if (const auto* notice = notice_of_process.load())
      std::thread{&damage_notice::send, notice}.join();
  };
}

damage_notice::~damage_notice() {
  notice_of_process = nullptr;
}

void damage_notice::send() const {
  storage::corruption_record record;
  record.open(options_.data / "db", /*is_writable=*/false);
  const cluster::greeting notice{.cluster_name = options_.cluster.name,
                                 .program = this_program(),
                                 .damage = record.cause()};
  if (!options_.cluster.listen || notice.damage.empty())
    return;
  caf::actor_system_config settings;
  load_scheduler(settings);
  settings.set("caf.scheduler.max-threads", std::size_t{1});
  const auto remoting = remoting_of(options_.cluster);
  if (!configure_remoting(settings, remoting))
    return;
  caf::actor_system system{settings};
  lock_down(system);
  const auto map = services_ ? services_->settings.map.get() : nullptr;
  if (const auto* self
      = map ? cluster::find_node(*map, services_->actors.node) : nullptr)
    send_damage_to_members(system, notice, *map, *self);
  else
    send_damage_by_discovery(system, notice, options_.cluster);
  end_remoting(system);
}

void take_damage_notice(node_services& services,
                        const cluster::greeting& visitor) {
  const auto map = services.settings.map.get();
  const auto* member = map && !visitor.damage.empty()
                         ? find_damaged_member(*map, visitor)
                         : nullptr;
  if (member == nullptr || member->node == services.actors.node)
    return;
  auto problem = make_problem(
    "node_corrupt",
    {{"node", cluster::node_label(member->node)},
     {"cause", visitor.damage.substr(0, limits::corruption_text_bytes_max)}});
  problem.quarantined = member->node;
  if (services.status.problems.set(damage_subject(member->node), problem))
    services.events.add(log_level::error, "node_corrupt",
                        {"node", member->node.value()},
                        problem.text + "; " + problem.advice);
}

} // namespace caucus::node
