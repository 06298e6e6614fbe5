// Lets nodes find each other again after their addresses have changed.
#include "actors/cluster/control/node_addresses.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "cluster/map_rules.hpp"

namespace caucus {

/// How long an announced address stays valid. A link that has just started
/// dialling the old address must have time to fail and try the new one.
constexpr auto claim_time
  = in_ms(limits::link_retry_max + limits::link_connect_timeout
          + limits::link_hello_timeout);

/// Announces this node's address to the peers that dial it, which are those
/// with higher node ids. Otherwise they would keep dialling an old address. If
/// all addresses changed at once, only discovery can find the peers. A node
/// that has lost contact with the leading controller contacts all peers,
/// because it may have been dropped from the cluster map.
void node_addresses::introduce() {
  // A quarantined node has a rolled-back data directory. It must not announce
  // itself, or it could be readmitted after the cluster has replaced it.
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
    // Skip an address that now belongs to another, reachable node.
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
  // Errors are ignored here, because the cluster links log them as
  // "msg=link_down".
  introduce_at(address).then([this](const caf::expected<void>&) {
    introducing_ = false;
    if (!addresses_to_try_.empty()) // otherwise, continue on a later tick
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
  const auto response
    = AWAIT_RESULT(ask(core_.self(), gate, request, limits::join_timeout));
  if (response)
    core_.take_map(response->map);
  else if (code_of(response) == errc::node_removed)
    core_.leave_cluster();
}

/// Returns the next address to contact, alternating between known and
/// discovered addresses. Empty if there is none.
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

/// Dials a peer's new address before it is committed to the cluster map,
/// because that commit may need the peer for a quorum. This is safe: the
/// address soon expires and is used only for dialling, and the handshake
/// verifies the node's identity.
void node_addresses::claim_address(node_id node, const std::string& address) {
  const auto* row = cluster::find_node(core_.map(), node);
  if (row == nullptr || row->cluster_address == address
      || address.size() > limits::address_bytes_max || core_.is_up(node))
    return;
  claims_[node] = {address, mono_now(core_.self()) + claim_time};
  if (!link_update_at_) // otherwise, an update is already scheduled
    update_link_manager();
}

/// Passes the cluster map to the link manager. This is delayed if it would
/// disconnect a removed node, which must first receive the map to learn of its
/// removal.
void node_addresses::share_map() {
  link_update_at_ = mono_now(core_.self()) + in_ms(limits::control_interval);
  if (std::ranges::none_of(core_.map().nodes, [this](const auto& row) {
        return row.state == node_state::removed && core_.is_up(row.node);
      }))
    update_link_manager();
}

void node_addresses::tick(mono_ms now) {
  const auto expired = std::erase_if(
    claims_, [now](const auto& item) { return now >= item.second.until; });
  if (link_update_at_ ? now >= *link_update_at_ : expired > 0)
    update_link_manager();
}

void node_addresses::update_link_manager() {
  link_update_at_.reset();
  if (!core_.deps().link_manager)
    return;
  auto map = core_.map();
  for (auto& row : map.nodes)
    if (const auto i = claims_.find(row.node); i != claims_.end())
      row.cluster_address = i->second.address;
  core_.self()->send(core_.deps().link_manager, std::move(map));
}

} // namespace caucus
