// Admits nodes to the cluster.
#include "actors/cluster/control/node_admission.hpp"

#include "actors/services/audit_steps.hpp"
#include "cluster/map_rules.hpp"
#include "support/encoding/json_writer.hpp"

namespace caucus {

namespace {

/// The address comes from the joining node and is untrusted, so it is quoted.
audit_event make_join_event(std::string action, const join_request& request) {
  audit_event event{.role = "node", .action = std::move(action)};
  append_string(event.address, request.cluster_address);
  return event;
}

} // namespace

caf::error node_admission::reject(const join_request& request, errc code,
                                  std::string_view text) {
  core_.services().audit.add_limited(
    make_join_event("op=node.join", request), code,
    stable_hash(request.cluster_address),
    core_.self()->clock().now().time_since_epoch());
  return error_with(code, text);
}

task<join_response> node_admission::admit(join_request request) {
  // Until the first node is in the cluster map, its node id looks unused and
  // could be assigned twice.
  if (cluster::find_node(core_.map(), core_.services().actors.node) == nullptr)
    co_return error_with(errc::unavailable,
                         "the cluster is still bootstrapping; try again");
  // The state machine recognises an existing member by the random id that it
  // joined with (`attempt`). Request a node id that is already taken, so that
  // an unrecognised member is rejected instead of being admitted as a new node.
  if (request.is_member)
    request.wanted = core_.services().actors.node;
  auto result = joins_.find(request.attempt, request.wanted);
  if (!result) {
    result = AWAIT(core_.write(
      admit_node{request.cluster_address, request.client_url, request.wanted,
                 core_.services().now(), request.attempt, request.zone}));
    joins_.keep(request.attempt, request.wanted, *result);
  }
  auto outcome = result->error;
  // The sender has joined before, yet this node's cluster map lists no other
  // node, so this data directory is an outdated copy. Exit: a single node is
  // its own quorum, so nothing else would stop it from serving.
  if (request.is_member && outcome == errc::node_taken
      && core_.map().nodes.size() == 1)
    core_.deps().fatal(
      "msg=outdated_folder reason=\"this data directory is an outdated copy "
      "from before other nodes joined the cluster: move it aside and restart\"",
      false);
  if (result->fresh)
    core_.plan_soon();            // replicas can now move to the new node
  else if (outcome == errc::none) // the node has joined before
    outcome
      = AWAIT(update_address(result->as<admission_result>()->node, request));
  if (outcome != errc::none)
    co_return reject(request, outcome, describe(outcome));
  // Respond only once the persisted cluster map includes the new node. At
  // startup, a member that is missing from this map indicates an outdated data
  // directory.
  const auto node = result->as<admission_result>()->node;
  if (cluster::find_node(core_.map(), node) == nullptr)
    co_return error_with(errc::unavailable,
                         "the new cluster map is not stored yet; try again");
  // Audit only new nodes. Existing members repeat the join request for as long
  // as a peer is down.
  if (!request.is_member) {
    auto event = make_join_event(
      "op=node.join node=" + std::to_string(node.value()), request);
    event.kind = audit_kind::grant; // the response has the signing keys
    AWAIT(wait_for_record(core_.self(), core_.services(),
                          core_.services().audit.add(event, errc::none)));
  }
  co_return join_response{node, core_.deps().cluster,
                          core_.services().token_keys->encode(), core_.map()};
}

task<errc> node_admission::update_address(node_id node, join_request request) {
  if (!cluster::accepts_messages_from(core_.map(), node))
    co_return errc::node_removed;
  if (cluster::find_node(core_.map(), node) == nullptr) {
    forget(node); // the node was dropped from the map, and will retry
    co_return errc::unavailable;
  }
  const auto change = cluster::find_address_change(
    core_.map(), node,
    {request.cluster_address, request.client_url, request.zone});
  if (!change)
    co_return errc::none;
  const auto moved = AWAIT(core_.write(*change));
  if (moved.fresh) {
    core_.services().audit.add(
      make_join_event("op=node.move node=" + std::to_string(node.value()),
                      request),
      errc::none);
    core_.plan_soon();
  }
  co_return moved.error == errc::node_not_found ? errc::unavailable
                                                : moved.error;
}

} // namespace caucus
