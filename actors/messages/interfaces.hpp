// Index of the node's actors. Each header in interfaces/ declares the messages
// that its actors accept, and their responses.
//
// Every request gets either a value or an `errc` wrapped in a caf::error. A
// message marked INTERNAL is sent only by the actor itself, or by the sender
// that its comment names.
#pragma once

// -- actors that a chat message passes through --------------------------------

// The CONNECTION actor reads the commands of one WebSocket. The ACCOUNTS and
// HASHER actors register users and log them in.
#include "actors/messages/interfaces/connection.hpp"

// ROUTER finds the leader of a shard.
#include "actors/messages/interfaces/router.hpp"

// SHARD manages the shard's conversation and presence actors on the leader.
#include "actors/messages/interfaces/shard.hpp"

// READER reads from disk.
#include "actors/messages/interfaces/reader.hpp"

// OUTBOX WORKER performs cross-shard work from the transactional outbox.
#include "actors/messages/interfaces/outbox.hpp"

// LINK carries messages to one peer node. GATE accepts cluster links, DIALER
// opens them, and LINK MANAGER keeps one for each peer.
#include "actors/messages/interfaces/link.hpp"

// CONVERSATION orders a conversation's messages. SEQUENCER allocates their ids.
#include "actors/messages/interfaces/conversation.hpp"

// REPLICA is a shard's Raft server. LOG WRITER and APPLIER write to disk, and
// DISK GUARD monitors the disk. SNAPSHOT SOURCE and SNAPSHOT FETCH transfer
// snapshots between nodes.
#include "actors/messages/interfaces/replica.hpp"

// RELAY passes each event to the connections of one I/O thread.
#include "actors/messages/interfaces/relay.hpp"

// BROKER forwards each event to the other nodes that have subscribers for it.
#include "actors/messages/interfaces/broker.hpp"

// -- the other actors ---------------------------------------------------------

// PRESENCE tracks one user's status and connections.
#include "actors/messages/interfaces/presence.hpp"

// TRANSFERS handles uploads and downloads. FILE WORKERS do its blocking I/O.
#include "actors/messages/interfaces/transfers.hpp"

// PUSHER sends push notifications. WEBHOOKS sends events to backends.
#include "actors/messages/interfaces/push.hpp"

// AUDIT WRITER stores audit records. AUDIT ARCHIVE copies and searches them.
#include "actors/messages/interfaces/audit.hpp"

// MAILER sends email.
#include "actors/messages/interfaces/mailer.hpp"

// CHECKER calls a moderation webhook before a message is stored.
#include "actors/messages/interfaces/checker.hpp"

// PREVIEWER fetches link previews.
#include "actors/messages/interfaces/previewer.hpp"

// CONTROLLER admits nodes and plans replica placement. REBALANCER moves
// replicas. BACKUP backs up the cluster by reading from each node's BACKUP
// SOURCE.
#include "actors/messages/interfaces/control.hpp"

// MAINTENANCE runs background jobs. PURGER removes deleted text from a node's
// disk. PURGE COORDINATOR runs a cluster-wide purge for an operator.
#include "actors/messages/interfaces/maintenance.hpp"

// These actors declare their interfaces in their own headers:
// - STORE MONITOR checks and migrates the file store (files/store_monitor.hpp).
// - INDEXER adds messages to the search index (search/indexer.hpp).
// - SUPERVISOR (runtime/supervisor.hpp).
// - EVENT WRITER (services/event_writer.hpp).
// - HIGH-WATER MARK WRITER (sequencer/sequencer.hpp).
