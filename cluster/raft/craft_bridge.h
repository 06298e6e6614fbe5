/* Our only interface to C-Raft. raft.h of 0.22.1 does not compile as C++, and
 * its memory ownership rules are easy to break. This header hides both,
 * and uses no type of raft.h.
 *
 * A `craft` is one Raft server. It is not thread safe, but may move between
 * threads. Each function that passes an event to the server takes the current
 * time (monotonic ms) and returns a status. On `CRAFT_OK` it fills in a
 * `craft_update`, whose messages stay valid until the next call. The bridge
 * keeps no pointer that the caller passes. C-Raft receives only the term and
 * kind of each log entry, and no payload except that of a configuration change.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

struct craft;

enum craft_status {
  CRAFT_OK,
  /* Nothing was done: this server is not the leader, or a configuration change
   * or leadership transfer is in progress. */
  CRAFT_REJECTED,
  /* Fatal: out of memory, or the local Raft log is inconsistent with the
   * leader's. The process must exit. */
  CRAFT_BROKEN,
};

/* The same numbers as `caucus::entry_kind` and C-Raft's entry types. */
enum craft_entry_kind { CRAFT_COMMAND = 1, CRAFT_BARRIER, CRAFT_CHANGE };

enum craft_role { CRAFT_FOLLOWER, CRAFT_CANDIDATE, CRAFT_LEADER };

/* The same numbers as `message_kind` and C-Raft's message types. */
enum craft_message_kind {
  CRAFT_APPEND_ENTRIES = 1,
  CRAFT_APPEND_RESULT,
  CRAFT_REQUEST_VOTE,
  CRAFT_VOTE_RESULT,
  CRAFT_INSTALL_SNAPSHOT,
  CRAFT_TIMEOUT_NOW,
};

struct craft_options {
  uint64_t id;
  unsigned seed;
  unsigned election_ms;
  unsigned heartbeat_ms;
  unsigned install_ms;
  unsigned inflight_entries_max;
};

struct craft_bytes {
  const void* data;
  size_t size;
};

/* A Raft log entry. `configuration` is set only for CRAFT_CHANGE, and must be a
 * valid encoded membership configuration. */
struct craft_entry {
  uint64_t term;
  enum craft_entry_kind kind;
  struct craft_bytes configuration;
};

struct craft_snapshot {
  uint64_t index;
  uint64_t term;
  uint64_t configuration_index;
  struct craft_bytes configuration;
};

/* A Raft message. cluster/raft/message.hpp documents the fields that each
 * message kind uses. */
struct craft_message {
  enum craft_message_kind kind;
  uint64_t peer; /* the recipient if outgoing, the sender if incoming */
  uint64_t term;
  uint64_t index;
  uint64_t index_term;
  uint64_t commit;
  uint64_t rejected;
  uint64_t configuration_index;
  bool granted;
  bool pre_vote;
  bool disrupt_leader;
  /* For an outgoing message, C-Raft sets only `entry_count`. `entries` is null,
   * and the caller reads the entries from its own log. */
  unsigned entry_count;
  const struct craft_entry* entries;
  struct craft_bytes configuration; /* for an incoming InstallSnapshot */
};

struct craft_update {
  /* Entries to write to the Raft log: `count` new entries replace all entries
   * from index `first` onwards. */
  uint64_t first;
  unsigned count;
  /* Whether the new log entry is the no-op that C-Raft appends on becoming
   * leader. */
  bool barrier;
  /* Whether the caller must install the snapshot that the received
   * InstallSnapshot message offers. */
  bool install;
  const struct craft_message* messages;
  unsigned message_count;
};

/* Returns NULL if out of memory. */
struct craft* craft_open(const struct craft_options* options);
void craft_close(struct craft* self);

struct craft_found {
  uint64_t term;
  uint64_t voted_for;
  const struct craft_snapshot* snapshot; /* may be NULL */
  uint64_t first;                        /* index of the first entry */
  const struct craft_entry* entries;
  unsigned count;
};

enum craft_status craft_start(struct craft* self, uint64_t now,
                              const struct craft_found* found,
                              struct craft_update* out);

/* Proposes `count` log entries, at least one. A configuration change must be
 * the only entry of its call. */
enum craft_status craft_submit(struct craft* self, uint64_t now,
                               const struct craft_entry* entries,
                               unsigned count, struct craft_update* out);

/* Processes a Raft message from a peer. Do not pass an InstallSnapshot message
 * while another snapshot is being installed. */
enum craft_status craft_receive(struct craft* self, uint64_t now,
                                const struct craft_message* message,
                                struct craft_update* out);

/* Clears a follower's known leader if no message has arrived from it for an
 * election timeout. Do not call this while a snapshot is being installed. */
void craft_forget_silent_leader(struct craft* self, uint64_t now);

/* Reports that the Raft log is durable up to `index`. The index must be in the
 * log, and higher than the previously reported one. */
enum craft_status craft_persisted(struct craft* self, uint64_t now,
                                  uint64_t index, struct craft_update* out);

enum craft_status craft_timeout(struct craft* self, uint64_t now,
                                struct craft_update* out);

/* Reports that a committed configuration change was applied. */
enum craft_status craft_configure(struct craft* self, uint64_t now,
                                  uint64_t index,
                                  const struct craft_bytes* configuration,
                                  struct craft_update* out);

/* Reports that this server has taken a snapshot, so C-Raft can compact its log.
 * C-Raft keeps the last `trailing` entries that the snapshot covers. */
enum craft_status craft_compact(struct craft* self, uint64_t now,
                                const struct craft_snapshot* taken,
                                unsigned trailing, struct craft_update* out);

/* Reports that a snapshot from the leader (see `craft_update::install`) has
 * been installed and is durable. */
enum craft_status craft_installed(struct craft* self, uint64_t now,
                                  const struct craft_snapshot* snapshot,
                                  struct craft_update* out);

/* Transfers leadership to the voter `to`. If `to` is 0, C-Raft chooses the new
 * leader. */
enum craft_status craft_transfer(struct craft* self, uint64_t now, uint64_t to,
                                 struct craft_update* out);

uint64_t craft_term(const struct craft* self);
uint64_t craft_voted_for(const struct craft* self);
uint64_t craft_commit_index(const struct craft* self);
uint64_t craft_last_index(struct craft* self);
uint64_t craft_next_timeout(const struct craft* self);
uint64_t craft_leader(struct craft* self); /* 0 if unknown */
enum craft_role craft_current_role(struct craft* self);
/* Returns the highest log index known to be replicated on the server `id`, or 0
 * if unknown. Call it only on the leader. */
uint64_t craft_match_index(const struct craft* self, uint64_t id);

#ifdef __cplusplus
}
#endif
