// Interfaces of the actors that run background jobs and purge deleted text.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/retention_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// MAINTENANCE: one per node. Runs and tracks the background jobs of the shards
/// that this node leads.
using maintenance_actor = caf::typed_actor<
  // From the router: this node started or stopped serving a shard.
  caf::result<void>(leadership),
  // Returns this node's outstanding work, which a manual purge must wait for.
  caf::result<node_jobs>(read_jobs),
  // The purger's latest error.
  caf::result<void>(purge_problem),
  // Dry run: counts what a shorter retention period would delete.
  caf::result<expired_count>(count_expired),
  // INTERNAL: every limits::job_poll, and when the next step is due.
  caf::result<void>(caf::tick_atom)>;

/// FILE DELETER: one per node. Deletes from the file store on a dedicated
/// thread, so that the maintenance actor never blocks on the file store.
using file_deleter_actor = caf::typed_actor<
  // Deletes the named object, or fails with errc::unavailable. Attempts can be
  // slow, so an error is cached and returned for limits::collector_retry.
  caf::result<void>(std::string)>;

/// PURGER: one per node. Physically removes deleted text from the node's disk
/// when a shard has a purge pending.
using purger_actor = caf::typed_actor<
  // INTERNAL: every limits::job_poll, and when the next step is due.
  caf::result<void>(caf::tick_atom)>;

/// PURGE COORDINATOR: one per node. Starts a manual purge on all shards, and
/// waits for the nodes to finish.
using purge_coordinator_actor = caf::typed_actor<
  // Responds once every node has finished, failed or become unreachable. The
  // deadline is limits::purge_time after the wait for pending account
  // deletions. Fails with errc::unavailable if too many requests are waiting.
  caf::result<purge_report>(purge_now),
  // INTERNAL: every limits::purge_poll while an operator waits.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
