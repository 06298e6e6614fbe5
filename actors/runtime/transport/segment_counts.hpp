// Reads the TCP counters of the connection to another node.
#pragma once

#include "net/socket/tcp_progress.hpp"

#include <caf/fwd.hpp>

#include <functional>

namespace caucus {

/// Calls `then` later, on CAF's I/O thread, which owns the socket. Does nothing
/// if there is no direct TCP connection to `peer`.
void read_segment_counts(caf::actor_system& system, const caf::node_id& peer,
                         std::function<void(net::tcp_segments)> then);

} // namespace caucus
