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
  for (const auto& [folder, voter] : voters)
    expected = std::max(expected, voter.expected);
  return expected;
}

/// Returns the next step if a responding node already belongs to a cluster, and
/// nullopt otherwise.
std::optional<bootstrap_step>
follow_members(founding_vote& own, const std::vector<greeting>& responses) {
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
    if (find_initial_member(own.proposal, own.folder) != nullptr)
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
                                    std::uint64_t folder) {
  for (std::size_t i = 0; i < initial.folders.size(); ++i)
    if (initial.folders[i] == folder)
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
  voter_map voters{{self.vote.folder, self}};
  for (const auto& response : responses)
    if (response.expected != 0)
      voters.emplace(response.vote.folder, response);
  if (const auto expected = count_expected(voters); voters.size() < expected) {
    majority_lost_since_.reset();
    return wait_for("a cluster, or " + std::to_string(expected - voters.size())
                    + " more of " + std::to_string(expected) + " empty nodes");
  }
  if (!missing.empty())
    return wait_for(missing + " to respond again");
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
    missing.erase(response.vote.folder);
    seen_[response.vote.folder]
      = {response.row.cluster_address,
         now
           + in_ms(response.cluster == cluster_id{}
                     ? limits::bootstrap_voter_timeout
                     : limits::bootstrap_member_timeout)};
  }
  return missing.empty() ? "" : missing.begin()->second.address;
}

bootstrap_step bootstrap::cast_vote(founding_vote& own, const voter_map& voters,
                                    mono_ms now) {
  const auto all_have = [&](ballot founding_vote::*field) {
    return std::ranges::all_of(voters, [&](const auto& item) {
      return item.second.vote.*field == own.promised;
    });
  };
  auto newest = own;
  for (const auto& [folder, voter] : voters) {
    own.promised = std::max(own.promised, voter.vote.promised);
    if (voter.vote.accepted > newest.accepted)
      newest = voter.vote;
  }
  if (newest.accepted == own.promised)
    own = {own.folder, own.promised, own.promised, newest.proposal};

  const auto& folders = newest.proposal.folders;
  const auto present = std::ranges::count_if(
    folders, [&](std::uint64_t folder) { return voters.contains(folder); });
  const bool can_elect = 2 * present > std::ssize(folders);
  if (can_elect && all_have(&founding_vote::accepted)
      && find_initial_member(own.proposal, own.folder) != nullptr)
    return {bootstrap_step::kind::bootstrap_cluster};
  if (can_elect || folders.empty())
    majority_lost_since_.reset();
  else if (!majority_lost_since_)
    majority_lost_since_ = now;
  // Too many nodes of the proposed cluster are unreachable. They may have
  // formed that cluster already, or may be permanently lost. Wait for them, but
  // only until a timeout.
  if (majority_lost_since_
      && now < *majority_lost_since_ + in_ms(limits::bootstrap_member_timeout))
    return wait_for("the nodes that started this bootstrap");

  if (voters.begin()->first == own.folder) { // the lowest id is the proposer
    const bool has_proposed = own.accepted == own.promised;
    if (own.promised.founder != own.folder || (has_proposed && !can_elect))
      own.promised = {own.promised.number + 1, own.folder};
    else if (!has_proposed && all_have(&founding_vote::promised))
      own = {own.folder, own.promised, own.promised,
             can_elect ? newest.proposal : draft_proposal(voters)};
  }
  return wait_for(
    "all nodes to connect to each other and agree on the initial members");
}

initial_cluster bootstrap::draft_proposal(const voter_map& voters) const {
  std::vector<greeting> nodes;
  for (const auto& [folder, voter] : voters)
    nodes.push_back(voter);
  const auto oldest = std::ranges::min(
    nodes, {}, [](const greeting& node) { return node.program.highest; });
  std::ranges::sort(
    nodes, {}, [](const greeting& node) { return node.row.cluster_address; });
  assign_numbers(nodes);
  std::ranges::sort(nodes, {},
                    [](const greeting& node) { return node.row.node; });
  nodes.resize(std::min(count_expected(voters), limits::replicas_wanted));
  initial_cluster draft;
  draft.map.version = 1; // older than any map from the control group's log
  draft.map.format = {oldest.program.highest, oldest.program.shards};
  for (const auto& node : nodes) {
    draft.map.nodes.push_back(node.row);
    draft.folders.push_back(node.vote.folder);
  }
  complete_(draft);
  return draft;
}

} // namespace caucus::cluster
