// Finds or bootstraps a cluster for a new node.
#include "apps/caucusd/bootstrap/cluster_search.hpp"

#include "actors/cluster/link/remoting.hpp"
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/settings/node_settings.hpp"
#include "cluster/map_rules.hpp"
#include "model/limits.hpp"
#include "support/stop_with.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <set>
#include <thread>
#include <utility>
#include <variant>

namespace caucus::node {

namespace {

/// Sleeps with jitter, so that two nodes rarely dial each other simultaneously.
/// If they do, both connections may close, and the round fails.
void pause_between_rounds() {
  constexpr std::uint64_t mean = in_ms(limits::bootstrap_round_pause);
  std::this_thread::sleep_for(
    std::chrono::milliseconds(mean / 2 + random_number() % mean));
}

greeting_round greet_or_stop(neighbours& others,
                             const std::set<std::string>& addresses) {
  auto round = others.greet(addresses);
  if (round.duplicate)
    stop_with(describe_duplicate(*round.duplicate));
  return round;
}

/// Aborts the startup of a single-node cluster `self` if another node's
/// handshake message, `other`, shows that the data directory is outdated, or
/// that another cluster has the same name.
void reject_rival(const identity& self, const cluster::greeting& other) {
  if (other.cluster == self.cluster
      && cluster::find_node(self.map, other.row.node) == nullptr)
    stop_with("the data directory is an outdated copy: it has no record of "
              + other.row.cluster_address
              + ", which joined the cluster later. Move the directory aside "
                "and restart the node");
  if (was_single(self) && other.cluster != cluster_id{}
      && other.cluster != self.cluster)
    stop_with("the data directory already contains data, but "
              + other.row.cluster_address
              + " belongs to another cluster with the same name, and clusters "
                "cannot merge. To join that cluster, move this data directory "
                "aside. To keep this node's data instead, stop the other "
                "nodes, move their data directories aside, and start this node "
                "first. To keep both clusters, change --cluster-name");
}

std::string describe_round(const greeting_round& round) {
  std::string text;
  for (const auto& other : round.responses)
    text += (text.empty() ? "found " : ", ") + other.row.cluster_address
            + (other.cluster != cluster_id{}
                 ? fmt::format(" (cluster {:x})", other.cluster.value())
               : other.expected == 0 ? " (no --bootstrap-expect)"
                                     : " (empty)");
  if (text.empty())
    text = "found no other node";
  for (std::size_t i = 0;
       i < round.problems.size() && i < limits::discovery_problems_shown; ++i)
    text += "; " + round.problems[i];
  return text;
}

class cluster_search {
public:
  explicit cluster_search(search_deps deps) : deps_(std::move(deps)) {}

  std::optional<join_response> run() {
    using enum cluster::bootstrap_step::kind;
    while (!deps_.stopped()) {
      const auto begun = steady_ms();
      auto round = greet_or_stop(deps_.others, deps_.others.find_addresses());
      const auto before = deps_.others.own_greeting().vote;
      const auto step = decide(round, begun);
      if (step.action == bootstrap_cluster)
        return std::nullopt;
      if (step.action == join)
        if (auto joined = ask_members(round))
          return joined;
      report(step, round);
      if (deps_.others.own_greeting().vote == before)
        pause_between_rounds();
    }
    stop_with("stopped before a cluster was found");
  }

private:
  cluster::bootstrap_step decide(const greeting_round& round, mono_ms begun) {
    auto own = deps_.others.own_greeting();
    const auto before = own.vote;
    const auto step = deps_.bootstrap.end_round(own, round.responses,
                                                round.has_silent_node, begun);
    if (own.vote != before)
      stop_on_error(save_vote(deps_.data, own.vote));
    own.addresses.clear();
    for (const auto& other : round.responses)
      own.addresses.push_back(other.row.cluster_address);
    deps_.others.set_own_greeting(std::move(own));
    return step;
  }

  /// Sends a join request to one cluster member per discovery round, chosen
  /// round-robin. Records a rejection in `round.problems`.
  std::optional<join_response> ask_members(greeting_round& round) {
    auto members = round.responses;
    std::erase_if(
      members, [](const auto& other) { return other.cluster == cluster_id{}; });
    const auto& member = members[turn_++ % members.size()];
    auto own = deps_.others.own_greeting();
    join_request request;
    request.cluster_name = own.cluster_name;
    request.cluster_address = own.row.cluster_address;
    request.client_url = own.row.client_url;
    request.zone = own.row.zone;
    request.wanted = own.wanted;
    request.attempt = own.vote.directory_id;
    request.program = own.program;
    request.cluster = member.cluster;
    auto response = ask_to_join(deps_.system, member.row.cluster_address,
                                request, limits::join_timeout);
    if (response)
      return std::move(*response);
    const auto& problem = response.error();
    if (problem.code == errc::node_taken && own.wanted) {
      // Retry with any node id. The preferred id may still be registered to
      // this machine from before it lost its disk.
      own.wanted.reset();
      deps_.others.set_own_greeting(std::move(own));
    } else if (problem.code == errc::node_taken
               || problem.code == errc::node_removed
               || problem.code == errc::incompatible) {
      stop_with(problem.text);
    }
    round.problems.insert(round.problems.begin(), problem.text);
    return std::nullopt;
  }

  void report(const cluster::bootstrap_step& step,
              const greeting_round& round) {
    const auto awaited = "waiting for " + step.awaited;
    // Anyone can read the status, so only the log names addresses.
    deps_.on_status(fmt::format("{}; other nodes found: {}; this node's log "
                                "has the details",
                                awaited, round.responses.size()));
    const auto status
      = awaited + (step.missing.empty() ? "" : " (" + step.missing + ")") + "; "
        + describe_round(round);
    const auto now = steady_ms();
    const auto pause = status == logged_ ? limits::discovery_say_interval
                                         : limits::discovery_ask_interval;
    if (!logged_.empty() && now < logged_at_ + in_ms(pause))
      return;
    logged_ = status;
    logged_at_ = now;
    spdlog::info("msg=looking_for_cluster name={} reason={}",
                 deps_.others.own_greeting().cluster_name,
                 quote_setting(status));
  }

  search_deps deps_;
  std::size_t turn_ = 0;
  std::string logged_;
  mono_ms logged_at_ = 0;
};

} // namespace

std::optional<join_response> search_cluster(search_deps deps) {
  return cluster_search{std::move(deps)}.run();
}

void reject_name_conflict(neighbours& others, const identity& self,
                          const cluster_config& options) {
  if (const auto* kept = cluster::find_node(self.map, *self.node);
      kept != nullptr
      && kept->cluster_address != others.own_greeting().row.cluster_address)
    greet_or_stop(others, {kept->cluster_address});
  const bool is_growing
    = was_single(self)
      || (self.map.nodes.size() <= 1 && options.bootstrap_expect > 1);
  if (!is_growing || !options.has_discovery())
    return;
  const auto until = steady_ms() + in_ms(limits::discovery_listen_time);
  for (; steady_ms() < until; pause_between_rounds())
    for (const auto& other :
         greet_or_stop(others, others.find_addresses()).responses)
      reject_rival(self, other);
}

} // namespace caucus::node
