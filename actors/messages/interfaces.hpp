// The index of the node's actors. Each header of interfaces/ says
// which messages its actors take, and what they answer.
//
// Every request gets a value, or an `errc` as a caf::error. INTERNAL means that
// only the actor itself, or the one named there, sends the message.
#pragma once

// -- the way of a client's message --------------------------------------------

// CONNECTION reads the commands of one WebSocket. ACCOUNTS and HASHER register
// users and log them in.
#include "actors/messages/interfaces/connection.hpp"

// ROUTER finds the leader of a shard.
#include "actors/messages/interfaces/router.hpp"

// SHARD owns the shard's conversations and users there.
#include "actors/messages/interfaces/shard.hpp"

// READER reads from disk.
#include "actors/messages/interfaces/reader.hpp"

// OUTBOX WORKER carries work between shards.
#include "actors/messages/interfaces/outbox.hpp"

// LINK carries messages to one other node. GATE, DIALER and LINK KEEPER make
// the links.
#include "actors/messages/interfaces/link.hpp"

// CONVERSATION puts its messages in order. SEQUENCER gives them their ids.
#include "actors/messages/interfaces/conversation.hpp"

// REPLICA is a shard's Raft server. LOG WRITER and APPLIER write to disk, and
// DISK GUARD watches it. SNAPSHOT SOURCE and SNAPSHOT FETCH copy a shard.
#include "actors/messages/interfaces/replica.hpp"

// RELAY passes each event to the connections of one I/O thread.
#include "actors/messages/interfaces/relay.hpp"

// BROKER sends it to the other nodes that have sessions for it.
#include "actors/messages/interfaces/broker.hpp"

// -- the other actors ---------------------------------------------------------

// PRESENCE knows the status and the sessions of one user.
#include "actors/messages/interfaces/presence.hpp"

// TRANSFERS moves the bytes of uploads and downloads. FILE WORKERS block for
// it.
#include "actors/messages/interfaces/transfers.hpp"

// PUSHER notifies users who are away. WEBHOOKS sends events to back ends.
#include "actors/messages/interfaces/push.hpp"

// The checker asks a webhook whether a message may be stored.
#include "actors/messages/interfaces/checker.hpp"

// PREVIEWER fetches the cards of links.
#include "actors/messages/interfaces/previewer.hpp"

// CONTROLLER admits nodes and plans where replicas go. REBALANCER moves them.
// BACKUP copies the cluster, which it reads from each BACKUP SOURCE.
#include "actors/messages/interfaces/control.hpp"

// MAINTENANCE does the background work of shards. PURGER takes removed text out
// of the files, and PURGE COORDINATOR does so on all nodes for an operator.
#include "actors/messages/interfaces/maintenance.hpp"

// These declare their messages in their own headers:
// - STORE KEEPER checks and moves the file store (files/store_monitor.hpp).
// - INDEXER adds messages to the search index (search/indexer.hpp).
// - SUPERVISOR (supervisor.hpp), EVENT WRITER (event_writer.hpp) and HORIZON
//   KEEPER (sequencer/sequencer.hpp).
