// Chooses between the local replica, the shard's leader and the router.
#include "actors/shard/routing/client_routes.hpp"

#include "actors/reading/scatter_gather.hpp"
#include "actors/services/requests.hpp"

namespace caucus {

namespace {

std::optional<read_history> history_query_of(const conv_call& call) {
  const auto query = [&](const auto& request) {
    return read_history{call.user, request, call.by, call.privileged};
  };
  if (const auto* page = get_if<frame::msg_history>(&call.op))
    return query(*page);
  if (const auto* pins = get_if<frame::conv_pins>(&call.op))
    return query(*pins);
  if (const auto* messages = get_if<frame::msg_get>(&call.op))
    return query(*messages);
  return std::nullopt;
}

/// Falls back to the shard's leader, which may have newer data.
task<frame::reply> read_local_history(caf::scheduled_actor* self,
                                      node_services* services, conv_call call,
                                      read_floor::life life) {
  const auto shard = shard_of(call.conv);
  auto found = AWAIT_RESULT(
    ask(self, services->actors.reader(), *history_query_of(call)));
  if (found && services->status.reads.intact(shard, life)) {
    ++services->metrics.histories.here;
    co_return std::move(*found);
  }
  if (code_of(found) == errc::overloaded)
    co_return found.error(); // do not spread the overload to the leader
  ++services->metrics.histories.passed;
  const auto leader
    = find_shard<frame::reply, conv_call>(services->actors, shard);
  if (!leader)
    co_return error_with(errc::unavailable);
  co_return AWAIT(ask(self, leader, call));
}

/// Returns nothing if the request needs the router, or cannot be sent.
std::optional<task<frame::reply>> route_directly(caf::scheduled_actor* self,
                                                 node_services& services,
                                                 const caf::message& request) {
  const auto& actors = services.actors;
  if (request.match_elements<conv_call>()) {
    const auto& call = request.get_as<conv_call>(0);
    const auto leader
      = find_shard<frame::reply, conv_call>(actors, shard_of(call.conv));
    if (!leader)
      return std::nullopt;
    if (auto local = try_local_read(self, services, call))
      return local;
    return ask_shared<frame::reply>(self, leader, request);
  }
  if (request.match_elements<user_call>())
    return ask_shared<frame::reply>(
      self,
      find_shard<frame::reply, user_call>(
        actors, shard_of(request.get_as<user_call>(0).user)),
      request);
  if (request.match_elements<read_list>())
    return ask_leaders(self, actors, request.get_as<read_list>(0));
  return std::nullopt;
}

} // namespace

task<frame::reply> route_request(caf::scheduled_actor* self,
                                 node_services& services,
                                 const caf::message& request) {
  // A request that completed synchronously, for example because the shard has
  // no leader, had no effect. The router repeats the attempt and responds
  // asynchronously.
  if (auto direct = route_directly(self, services, request);
      direct && !direct->is_done())
    return std::move(*direct);
  return ask_shared<frame::reply>(self, services.actors.router, request);
}

std::optional<task<frame::reply>> try_local_read(caf::scheduled_actor* self,
                                                 node_services& services,
                                                 const conv_call& call) {
  if (!history_query_of(call))
    return std::nullopt;
  const auto* page = get_if<frame::msg_history>(&call.op);
  if ((page == nullptr || !page->linearizable)
      && !services.status.has_damaged_data())
    if (const auto life = services.status.reads.admit(shard_of(call.conv)))
      return read_local_history(self, &services, call, *life);
  ++services.metrics.histories.passed;
  return std::nullopt;
}

} // namespace caucus
