// Lets nodes find each other again after their addresses have changed.
#include "actors/cluster/control/node_addresses.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "cluster/map_rules.hpp"

namespace caucus {

/// How long to dial a claimed address: a link that has just begun to dial the
/// old address must still get to the new one.
constexpr auto claim_time
  = in_ms(limits::link_retry_max + limits::link_connect_timeout
          + limits::link_hello_timeout);

/// Of two nodes the one with the higher number dials. If this node has moved,
/// those nodes would dial its old address for ever, so it reports the new
/// one. If all nodes have moved at once, only `addresses` can find them.
/// A node that hears no controller asks all: they may have forgotten it.
void node_addresses::introduce() {
  // A quarantined node must not be readmitted after healing has replaced it.
  if (core_.services().status.rollback.is_quarantined())
    return;
  const auto self = core_.services().actors.node;
  const bool is_cut_off
    = !core_.services().settings.are_current(mono_now(core_.self()));
  bool misses = false;
  std::vector<std::string> known;
  for (const auto& row : core_.map().nodes) {
    if (row.node == self || row.state == node_state::removed
        || core_.is_up(row.node))
      continue;
    misses = true;
    const auto said = claims_.find(row.node);
    const auto& at
      = said == claims_.end() ? row.cluster_address : said->second.address;
    // Another node may be at that address now.
    if ((row.node > self || is_cut_off) && !is_up_at(at))
      known.push_back(at);
  }
  if (!misses || !core_.deps().dialer || core_.services().status.stopping
      || introducing_)
    return;
  const auto address = next_address(known);
  if (address.empty())
    return;
  introducing_ = true;
  // The links log any problem, as "msg=link_down".
  introduce_at(address).then([this](const caf::expected<void>&) {
    introducing_ = false;
    if (!addresses_to_try_.empty()) // else the next tick goes on
      introduce();
  });
}

task<> node_addresses::introduce_at(std::string address) {
  const auto& deps = core_.deps();
  const auto gate = AWAIT(ask(core_.self(), deps.dialer, address));
  const join_request request{deps.cluster_name,
                             deps.address().cluster_address,
                             deps.address().client_url,
                             core_.services().actors.node,
                             deps.attempt,
                             false,
                             core_.services().settings.program,
                             deps.address().zone,
                             deps.cluster,
                             true};
  const auto answer
    = AWAIT_RESULT(ask(core_.self(), gate, request, limits::join_timeout));
  if (answer)
    core_.take_map(answer->map);
  else if (code_of(answer) == errc::node_removed)
    core_.leave_cluster();
}

/// The next address to report to. Empty: there is none now.
std::string
node_addresses::next_address(const std::vector<std::string>& known) {
  const auto now = mono_now(core_.self());
  if (addresses_to_try_.empty() && core_.deps().addresses
      && now >= discover_at_) {
    discover_at_ = now + in_ms(limits::control_interval);
    addresses_to_try_ = core_.deps().addresses();
    std::erase_if(addresses_to_try_,
                  [this](const auto& at) { return is_up_at(at); });
  }
  const auto turn = introductions_++;
  if (!known.empty() && (turn % 2 == 0 || addresses_to_try_.empty()))
    return known[turn / 2 % known.size()];
  if (addresses_to_try_.empty())
    return {};
  auto address = std::move(addresses_to_try_.back());
  addresses_to_try_.pop_back();
  return address;
}

bool node_addresses::is_up_at(const std::string& address) const {
  return std::ranges::any_of(core_.map().nodes, [&](const node_row& row) {
    return row.cluster_address == address && core_.is_up(row.node);
  });
}

/// Links dial a claimed address before it is committed: without them the
/// control group may have no majority to commit it. A claim expires soon, and
/// serves only for dialing: the hello proves who the node is.
void node_addresses::claim_address(node_id node, const std::string& address) {
  const auto* row = cluster::find_node(core_.map(), node);
  if (row == nullptr || row->cluster_address == address
      || address.size() > limits::address_bytes_max || core_.is_up(node))
    return;
  claims_[node] = {address, mono_now(core_.self()) + claim_time};
  if (!keeper_at_) // else the keeper gets it soon
    tell_keeper();
}

/// A removed node must still get this map, so its link ends a bit later.
void node_addresses::share_map() {
  keeper_at_ = mono_now(core_.self()) + in_ms(limits::control_interval);
  if (std::ranges::none_of(core_.map().nodes, [this](const auto& row) {
        return row.state == node_state::removed && core_.is_up(row.node);
      }))
    tell_keeper();
}

void node_addresses::tick(mono_ms now) {
  const auto expired = std::erase_if(
    claims_, [now](const auto& item) { return now >= item.second.until; });
  if (keeper_at_ ? now >= *keeper_at_ : expired > 0)
    tell_keeper();
}

void node_addresses::tell_keeper() {
  keeper_at_.reset();
  if (!core_.deps().keeper)
    return;
  auto map = core_.map();
  for (auto& row : map.nodes)
    if (const auto i = claims_.find(row.node); i != claims_.end())
      row.cluster_address = i->second.address;
  core_.self()->send(core_.deps().keeper, std::move(map));
}

} // namespace caucus
