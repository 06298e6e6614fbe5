// Exchanges greetings with discovered nodes: handshake messages with the
// sender's cluster id and its vote on bootstrapping a new cluster.
#include "apps/caucusd/bootstrap/neighbours.hpp"

#include "actors/cluster/link/remoting.hpp"
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/health/damage_notice.hpp"
#include "model/limits.hpp"
#include "support/thread_name.hpp"

#include <spdlog/spdlog.h>

#include <condition_variable>
#include <future>
#include <utility>

namespace caucus::node {

namespace {

/// Whether two nodes run copies of one data directory. Copies of a restored
/// directory have different directory ids, so the node id is compared too.
bool has_same_identity(const cluster::greeting& own,
                       const cluster::greeting& other) {
  return own.vote.directory_id == other.vote.directory_id
         || (own.cluster != cluster_id{} && own.cluster == other.cluster
             && own.row.node == other.row.node);
}

auto start_order(const node_row& row) {
  return std::pair{row.since_ms, row.cluster_address};
}

} // namespace

net::discovery_options discovery_of(const cluster_config& given) {
  return {.cluster_name = given.name,
          .own_address = given.advertise,
          .listen = given.listen.value(),
          .seeds = given.seeds,
          .dns = given.dns,
          .multicast = given.multicast,
          .interface = given.interface};
}

std::string describe_duplicate(const node_row& duplicate) {
  return "the node at " + duplicate.cluster_address
         + " is running with a copy of this data directory. Keep the directory "
           "on one machine and move it aside on the others, which then "
           "replicate all data from that machine";
}

neighbours::neighbours(caf::actor_system& system, net::discovery& discovery,
                       services_ptr services,
                       std::function<node_row()> find_row)
  : system_(system), discovery_(discovery), services_(std::move(services)),
    find_row_(std::move(find_row)) {}

cluster::greeting neighbours::own_greeting() const {
  auto row = find_row_();
  std::lock_guard lock{mutex_};
  auto own = own_;
  row.node = own.row.node;
  row.since_ms = own.row.since_ms;
  own.row = std::move(row);
  return own;
}

void neighbours::set_own_greeting(cluster::greeting own) {
  std::lock_guard lock{mutex_};
  own_ = std::move(own);
}

std::optional<cluster::greeting>
neighbours::respond(const cluster::greeting& visitor) {
  auto own = own_greeting();
  if (visitor.cluster_name != own.cluster_name)
    return std::nullopt;
  take_greeting(visitor);
  take_damage_notice(*services_, visitor);
  if (visitor.cluster != cluster_id{})
    // The proposal for a new cluster contains the signing key, which only
    // joining nodes may receive.
    own.vote.proposal = {};
  return own;
}

void neighbours::take_greeting(const cluster::greeting& other) {
  const auto now = steady_ms();
  const auto& address = other.row.cluster_address;
  std::lock_guard lock{mutex_};
  book_.add(address, now);
  for (const auto& reached : other.addresses)
    book_.add(reached, now);
  if (own_.cluster == cluster_id{} || other.cluster == cluster_id{}
      || other.cluster == own_.cluster)
    return;
  if (now >= other_cluster_until_)
    spdlog::warn("msg=another_cluster_of_this_name address={} cluster={:x}",
                 address, other.cluster.value());
  other_cluster_until_ = now + in_ms(limits::discovery_memory);
  services_->status.other_cluster.set(address);
}

std::set<std::string> neighbours::find_addresses() {
  const auto now = steady_ms();
  const auto own_address = find_row_().cluster_address;
  std::lock_guard lock{mutex_};
  for (const auto& seen : discovery_.found(std::chrono::milliseconds{0}))
    book_.add(seen.address, now, seen.cluster.has_value());
  if (now >= search_at_) {
    search_at_ = now + in_ms(limits::discovery_ask_interval);
    discovery_.rediscover();
  }
  auto addresses = book_.list(now);
  addresses.erase(own_address);
  return addresses;
}

greeting_round neighbours::greet(const std::set<std::string>& addresses) {
  auto own = own_greeting();
  // Omit the proposal for a new cluster: it contains the signing key, and the
  // recipient may belong to an unrelated cluster.
  own.vote.proposal = {};
  std::vector<std::future<expected<cluster::greeting, dial_error>>> calls;
  for (const auto& address : addresses)
    calls.push_back(std::async([this, &own, address] {
      return ask_for_greeting(system_, address, own);
    }));
  greeting_round round;
  // Deduplicate by data directory id, because a node may have several
  // addresses.
  std::set<std::uint64_t> directory_ids;
  for (auto& call : calls) {
    auto result = call.get();
    if (!result) {
      const auto& problem = result.error();
      round.problems.push_back(problem.text);
      round.has_silent_node
        |= problem.responded && problem.code != errc::forbidden;
    } else if (auto& other = *result; has_same_identity(own, other)) {
      // The peer has this node's identity, so this node may have dialled
      // itself. Report a duplicate only if the addresses differ. Compare twice,
      // because this node's address may have changed during the call.
      if (other.row != own.row && other.row != own_greeting().row)
        round.duplicate = other.row;
    } else if (directory_ids.insert(other.vote.directory_id).second) {
      take_greeting(other);
      round.responses.push_back(std::move(other));
    }
  }
  return round;
}

/// Returns the known node addresses to which this node has no connection.
/// Includes members that are down, since they may have restarted with an empty
/// disk.
std::set<std::string> neighbours::find_unlinked() {
  auto addresses = find_addresses();
  const auto& actors = services_->actors;
  if (const auto map = services_->settings.map.get())
    for (const auto& row : map->nodes) {
      // If the cluster's member list has this node at another address, probe
      // that address: a copy of this node may be running there.
      if (row.node == actors.node
            ? row.cluster_address == find_row_().cluster_address
            : actors.reaches(row.node))
        addresses.erase(row.cluster_address);
      else if (row.state != node_state::removed)
        addresses.insert(row.cluster_address);
    }
  return addresses;
}

void neighbours::watch(std::function<void(std::string)> leave,
                       std::stop_token stop) {
  name_this_thread("neighbours");
  std::condition_variable_any stopping;
  std::unique_lock lock{mutex_};
  while (!stopping.wait_for(lock, stop, limits::discovery_watch_interval,
                            [&stop] { return stop.stop_requested(); })) {
    lock.unlock();
    if (const auto other = greet(find_unlinked()).duplicate;
        other && start_order(*other) < start_order(own_greeting().row))
      return leave(describe_duplicate(*other));
    lock.lock();
    if (steady_ms() >= other_cluster_until_)
      services_->status.other_cluster.set({});
  }
}

} // namespace caucus::node
