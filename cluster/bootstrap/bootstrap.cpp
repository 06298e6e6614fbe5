// Decides whether an empty node waits, joins a cluster, or bootstraps one.
#include "cluster/bootstrap/bootstrap.hpp"

#include "model/limits/cluster.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace caucus::cluster {

namespace {

bootstrap_step wait_for(std::string awaited) {
  return {.awaited = std::move(awaited)};
}

/// Returns the highest `--bootstrap-expect` value among the voters.
std::size_t count_expected(const std::map<std::uint64_t, greeting>& voters) {
  std::uint16_t expected = 0;
  for (const auto& [directory_id, voter] : voters)
    expected = std::max(expected, voter.expected);
  return expected;
}

/// Returns the next step if a responding node already belongs to a cluster, and
/// nullopt otherwise.
std::optional<bootstrap_step>
follow_members(bootstrap_vote& own, const std::vector<greeting>& responses) {
  const greeting* member = nullptr;
  for (const auto& response : responses) {
    if (response.cluster == cluster_id{})
      continue;
    if (member != nullptr && member->cluster != response.cluster)
      return wait_for(
        "an operator to stop one of two clusters with the same name");
    if (member == nullptr
        || response.vote.proposal.map.cluster == response.cluster)
      member = &response;
  }
  if (member == nullptr)
    return std::nullopt;
  if (member->vote.proposal.map.cluster == member->cluster) {
    own.proposal = member->vote.proposal;
    own.accepted = member->vote.accepted;
    own.promised = std::max(own.promised, own.accepted);
    if (find_initial_member(own.proposal, own.directory_id) != nullptr)
      return bootstrap_step{bootstrap_step::kind::bootstrap_cluster};
  }
  return bootstrap_step{bootstrap_step::kind::join,
                        "the cluster to admit this node"};
}

/// Assigns node ids. A requested id goes to the first node that asks for it,
/// and all other nodes get the lowest free ids.
void assign_numbers(std::vector<greeting>& nodes) {
  std::set<node_id> taken;
  for (auto& node : nodes)
    if (node.wanted && !taken.insert(*node.wanted).second)
      node.wanted.reset();
  std::uint16_t next = 0;
  for (auto& node : nodes) {
    while (taken.contains(node_id{next}))
      ++next;
    node.row.node = node.wanted ? *node.wanted : node_id{next++};
  }
}

} // namespace

const node_row* find_initial_member(const initial_cluster& initial,
                                    std::uint64_t directory_id) {
  for (std::size_t i = 0; i < initial.directory_ids.size(); ++i)
    if (initial.directory_ids[i] == directory_id)
      return &initial.map.nodes.at(i);
  return nullptr;
}

bootstrap::bootstrap(mono_ms listen_until, proposal_completer complete)
  : listen_until_(listen_until), complete_(std::move(complete)) {}

bootstrap_step bootstrap::end_round(greeting& self,
                                    const std::vector<greeting>& responses,
                                    bool has_silent_node, mono_ms now) {
  const auto missing = find_missing(responses, now);
  if (auto step = follow_members(self.vote, responses))
    return *step;
  if (self.expected == 0)
    return wait_for(
      "a cluster to join (set --bootstrap-expect to create a new one)");
  voter_map voters{{self.vote.directory_id, self}};
  for (const auto& response : responses)
    if (response.expected != 0)
      voters.emplace(response.vote.directory_id, response);
  if (const auto expected = count_expected(voters); voters.size() < expected) {
    majority_lost_since_.reset();
    return wait_for("a cluster, or " + std::to_string(expected - voters.size())
                    + " more of " + std::to_string(expected) + " empty nodes");
  }
  if (!missing.empty())
    return {.awaited = "a node to respond again", .missing = missing};
  if (has_silent_node || now < listen_until_)
    return wait_for("an existing cluster to respond");
  return cast_vote(self.vote, voters, now);
}

/// Returns the address of a recently seen node that did not respond in this
/// discovery round, or an empty string. Bootstrap waits for such a node,
/// because it still counts towards the quorum size, and may be a restarting
/// member of an existing cluster.
std::string bootstrap::find_missing(const std::vector<greeting>& responses,
                                    mono_ms now) {
  std::erase_if(seen_, [now](const auto& item) {
    return now >= item.second.remembered_until;
  });
  auto missing = seen_;
  for (const auto& response : responses) {
    missing.erase(response.vote.directory_id);
    seen_[response.vote.directory_id]
      = {response.row.cluster_address,
         now
           + in_ms(response.cluster == cluster_id{}
                     ? limits::bootstrap_voter_timeout
                     : limits::bootstrap_member_timeout)};
  }
  return missing.empty() ? "" : missing.begin()->second.address;
}

bootstrap_step bootstrap::cast_vote(bootstrap_vote& own,
                                    const voter_map& voters, mono_ms now) {
  const auto all_have = [&](ballot bootstrap_vote::*field) {
    return std::ranges::all_of(voters, [&](const auto& item) {
      return item.second.vote.*field == own.promised;
    });
  };
  auto newest = own;
  for (const auto& [directory_id, voter] : voters) {
    own.promised = std::max(own.promised, voter.vote.promised);
    if (voter.vote.accepted > newest.accepted)
      newest = voter.vote;
  }
  if (newest.accepted == own.promised)
    own = {own.directory_id, own.promised, own.promised, newest.proposal};

  const auto& directory_ids = newest.proposal.directory_ids;
  const auto present
    = std::ranges::count_if(directory_ids, [&](std::uint64_t directory_id) {
        return voters.contains(directory_id);
      });
  const bool can_elect = 2 * present > std::ssize(directory_ids);
  if (can_elect && all_have(&bootstrap_vote::accepted)
      && find_initial_member(own.proposal, own.directory_id) != nullptr)
    return {bootstrap_step::kind::bootstrap_cluster};
  if (can_elect || directory_ids.empty())
    majority_lost_since_.reset();
  else if (!majority_lost_since_)
    majority_lost_since_ = now;
  // Too many nodes of the proposed cluster are unreachable. They may have
  // formed that cluster already, or may be permanently lost. Wait for them, but
  // only until a timeout.
  if (majority_lost_since_
      && now < *majority_lost_since_ + in_ms(limits::bootstrap_member_timeout))
    return wait_for("the nodes that started this bootstrap");

  if (voters.begin()->first
      == own.directory_id) { // the lowest id is the proposer
    const bool has_proposed = own.accepted == own.promised;
    if (own.promised.proposer != own.directory_id
        || (has_proposed && !can_elect))
      own.promised = {own.promised.number + 1, own.directory_id};
    else if (!has_proposed && all_have(&bootstrap_vote::promised))
      own = {own.directory_id, own.promised, own.promised,
             can_elect ? newest.proposal : new_proposal(voters)};
  }
  return wait_for(
    "all nodes to connect to each other and agree on the initial members");
}

initial_cluster bootstrap::new_proposal(const voter_map& voters) const {
  std::vector<greeting> nodes;
  for (const auto& [directory_id, voter] : voters)
    nodes.push_back(voter);
  const auto oldest = std::ranges::min(
    nodes, {}, [](const greeting& node) { return node.program.highest; });
  std::ranges::sort(
    nodes, {}, [](const greeting& node) { return node.row.cluster_address; });
  assign_numbers(nodes);
  std::ranges::sort(nodes, {},
                    [](const greeting& node) { return node.row.node; });
  nodes.resize(std::min(count_expected(voters), limits::replicas_wanted));
  initial_cluster proposal;
  proposal.map.version = 1; // older than any map from the control group's log
  proposal.map.format = {oldest.program.highest, oldest.program.shards};
  for (const auto& node : nodes) {
    proposal.map.nodes.push_back(node.row);
    proposal.directory_ids.push_back(node.vote.directory_id);
  }
  complete_(proposal);
  return proposal;
}

} // namespace caucus::cluster
