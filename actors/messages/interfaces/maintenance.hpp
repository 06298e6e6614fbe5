// Interfaces of the actors that run background jobs and purge deleted text.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/retention_messages.hpp"
#include "actors/messages/scrub_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// MAINTENANCE: one per node. Runs and tracks the background jobs of the shards
/// that this node leads.
using maintenance_actor = caf::typed_actor<
  // From the router: this node started or stopped serving a shard.
  caf::result<void>(leadership),
  // Returns this node's outstanding background work, which a manual purge of
  // deleted text must wait for.
  caf::result<node_jobs>(read_jobs),
  // The latest error in purging deleted text from this node's disk.
  caf::result<void>(purge_problem),
  // Dry run: counts what a shorter retention period would delete.
  caf::result<expired_count>(count_expired),
  // INTERNAL: a timer that fires every limits::job_poll, and when a job's next
  // step is due.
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
  // INTERNAL: a timer that fires every limits::job_poll, and when a purge's
  // next step is due.
  caf::result<void>(caf::tick_atom)>;

/// PURGE COORDINATOR: one per node. Starts a manual purge of deleted text on
/// all shards, and waits for the nodes to finish.
using purge_coordinator_actor = caf::typed_actor<
  // Purges deleted text from all disks. Responds once every node has finished,
  // failed or become unreachable. Waits for pending account deletions first,
  // and then for at most limits::purge_time. Fails with errc::unavailable if
  // too many requests are waiting.
  caf::result<purge_report>(purge_now),
  // INTERNAL: a timer that fires every limits::purge_poll while an operator
  // waits for a purge to finish.
  caf::result<void>(caf::tick_atom)>;

/// SCRUBBER: one per node. Verifies the node's data at rest, and compares its
/// replicas with those on other nodes.
using scrubber_actor = caf::typed_actor<
  // Returns the progress of the scrub, without waiting for its end.
  caf::result<scrub_report>(scrub_call),
  // Hashes more rows. Fails with errc::internal if they cannot be read.
  caf::result<storage::shard_hash>(advance_hash),
  // Raises or ends the shard's alarm. Responds once that is on disk.
  caf::result<void>(replica_compared),
  // INTERNAL: a timer that fires every limits::scrub_poll.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
