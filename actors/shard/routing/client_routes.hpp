// Sends a client's request straight to the actor that serves it.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// Routes a `conv_call`, `user_call` or `read_list` in the calling actor, so
/// that the node's one router is not a bottleneck. Other requests go to the
/// router. Never completes synchronously.
task<frame::reply> route_request(caf::scheduled_actor* self,
                                 node_services& services,
                                 const caf::message& request);

/// Serves `msg.history`, `msg.get` and `conv.pins` from the local replica if it
/// has every committed write that this node's clients may have seen. Returns
/// nothing if the caller must send the call to the shard's leader.
std::optional<task<frame::reply>> try_local_read(caf::scheduled_actor* self,
                                                 node_services& services,
                                                 const conv_call& call);

} // namespace caucus
