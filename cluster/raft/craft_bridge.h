/* Our only interface to C-Raft. raft.h of 0.22.1 does not compile as C++, and
 * its memory ownership rules are easy to break. This header hides both,
 * and uses no type of raft.h.
 *
 * One `craft` is one server. It is not thread safe, but may move between
 * threads. Every step takes the time (monotonic ms, never decreasing) and
 * returns a status. The update is valid if the status is `CRAFT_OK`. Its
 * messages are valid until the next call. The bridge keeps no pointer that the
 * caller passes. C-Raft is given only the term and kind of each entry, and
 * no payload except that of a configuration change. */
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
  CRAFT_REFUSED,
  /* Out of memory, or the log contradicts a leader: the process must end. */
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

/* `configuration` is set only for CRAFT_CHANGE, and must be well-formed. */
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

/* cluster/raft/message.hpp says what the fields mean for each kind. */
struct craft_message {
  enum craft_message_kind kind;
  uint64_t peer; /* to (outgoing) or from (incoming) */
  uint64_t term;
  uint64_t index;
  uint64_t index_term;
  uint64_t commit;
  uint64_t rejected;
  uint64_t configuration_index;
  bool granted;
  bool pre_vote;
  bool disrupt_leader;
  /* In an outgoing message `entries` is null: only the count is known. */
  unsigned entry_count;
  const struct craft_entry* entries;
  struct craft_bytes configuration; /* incoming snapshots */
};

struct craft_update {
  /* The log changed: `count` new entries replace all entries from `first`
   * on. */
  uint64_t first;
  unsigned count;
  /* The new entry is a no-op that C-Raft appended on becoming leader. */
  bool barrier;
  /* The snapshot that came with the message must be installed. */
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

/* `count` must be positive. A configuration change must be submitted alone. */
enum craft_status craft_submit(struct craft* self, uint64_t now,
                               const struct craft_entry* entries,
                               unsigned count, struct craft_update* out);

/* Do not pass a snapshot while another one is being installed. */
enum craft_status craft_receive(struct craft* self, uint64_t now,
                                const struct craft_message* message,
                                struct craft_update* out);

/* Clears a follower's known leader if no message has arrived from it for an
 * election timeout. Do not call this while a snapshot is being installed. */
void craft_forget_silent_leader(struct craft* self, uint64_t now);

/* `index` must be in the log, and above the last one that was persisted. */
enum craft_status craft_persisted(struct craft* self, uint64_t now,
                                  uint64_t index, struct craft_update* out);

enum craft_status craft_timeout(struct craft* self, uint64_t now,
                                struct craft_update* out);

/* Reports that a committed configuration change was applied. */
enum craft_status craft_configure(struct craft* self, uint64_t now,
                                  uint64_t index,
                                  const struct craft_bytes* configuration,
                                  struct craft_update* out);

/* Reports a local snapshot. C-Raft keeps `trailing` entries before it. */
enum craft_status craft_compact(struct craft* self, uint64_t now,
                                const struct craft_snapshot* taken,
                                unsigned trailing, struct craft_update* out);

/* Reports that the snapshot of an `install` update is durable. */
enum craft_status craft_installed(struct craft* self, uint64_t now,
                                  const struct craft_snapshot* snapshot,
                                  struct craft_update* out);

/* Transfers leadership to the voter `to`. If `to` is 0, C-Raft chooses. */
enum craft_status craft_transfer(struct craft* self, uint64_t now, uint64_t to,
                                 struct craft_update* out);

uint64_t craft_term(const struct craft* self);
uint64_t craft_voted_for(const struct craft* self);
uint64_t craft_commit_index(const struct craft* self);
uint64_t craft_last_index(struct craft* self);
uint64_t craft_next_timeout(const struct craft* self);
uint64_t craft_leader(struct craft* self); /* 0 if unknown */
enum craft_role craft_current_role(struct craft* self);
/* Leader only: the last entry that `id` certainly has; 0 if unknown. */
uint64_t craft_match_index(const struct craft* self, uint64_t id);

#ifdef __cplusplus
}
#endif
