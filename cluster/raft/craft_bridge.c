/* Implements craft_bridge.h with C-Raft 0.22.1. Later versions have different
 * memory ownership rules, so this file needs exactly that version. */
#include "cluster/raft/craft_bridge.h"

#include <raft.h>
#include <stdlib.h>
#include <string.h>

_Static_assert(RAFT_VERSION_NUMBER == 2201, "memory rules are 0.22.1's");
_Static_assert((int)RAFT_COMMAND == (int)CRAFT_COMMAND, "entry kinds");
_Static_assert((int)RAFT_CHANGE == (int)CRAFT_CHANGE, "entry kinds");
_Static_assert((int)RAFT_APPEND_ENTRIES == (int)CRAFT_APPEND_ENTRIES, "kinds");
_Static_assert((int)RAFT_TIMEOUT_NOW == (int)CRAFT_TIMEOUT_NOW, "kinds");

struct craft {
  struct raft raft;
  struct craft_message* messages;
  unsigned message_capacity;
};

enum { CRAFT_ADDRESS_SIZE = 24 };

/* -- conversion between the bridge's types and C-Raft's -------------------- */

/* Message format versions, copied from C-Raft's src/message.h. */
enum { VOTE_VERSION = 2, APPEND_RESULT_VERSION = 2 };

/* Formats a server id as a dummy network address. C-Raft only compares
 * addresses, and never connects to them. */
static void craft_address(uint64_t id, char* out) {
  char digits[CRAFT_ADDRESS_SIZE];
  int n = 0;
  do {
    digits[n++] = (char)('0' + id % 10);
    id /= 10;
  } while (id != 0);
  for (int i = 0; i < n; ++i)
    out[i] = digits[n - 1 - i];
  out[n] = '\0';
}

static void craft_export_message(const struct raft_message* from,
                                 struct craft_message* to) {
  memset(to, 0, sizeof *to);
  to->kind = (enum craft_message_kind)from->type;
  to->peer = from->server_id;
  switch (from->type) {
    case RAFT_APPEND_ENTRIES:
      to->term = from->append_entries.term;
      to->index = from->append_entries.prev_log_index;
      to->index_term = from->append_entries.prev_log_term;
      to->commit = from->append_entries.leader_commit;
      to->entry_count = from->append_entries.n_entries;
      break;
    case RAFT_APPEND_ENTRIES_RESULT:
      to->term = from->append_entries_result.term;
      to->rejected = from->append_entries_result.rejected;
      to->index = from->append_entries_result.last_log_index;
      break;
    case RAFT_REQUEST_VOTE:
      to->term = from->request_vote.term;
      to->index = from->request_vote.last_log_index;
      to->index_term = from->request_vote.last_log_term;
      to->disrupt_leader = from->request_vote.disrupt_leader;
      to->pre_vote = from->request_vote.pre_vote;
      break;
    case RAFT_REQUEST_VOTE_RESULT:
      to->term = from->request_vote_result.term;
      to->granted = from->request_vote_result.vote_granted;
      to->pre_vote = from->request_vote_result.pre_vote;
      break;
    case RAFT_INSTALL_SNAPSHOT:
      to->term = from->install_snapshot.term;
      to->index = from->install_snapshot.last_index;
      to->index_term = from->install_snapshot.last_term;
      to->configuration_index = from->install_snapshot.conf_index;
      break;
    case RAFT_TIMEOUT_NOW:
      to->term = from->timeout_now.term;
      to->index = from->timeout_now.last_log_index;
      to->index_term = from->timeout_now.last_log_term;
      break;
  }
}

/* Converts log entries to C-Raft's type. Allocates the entry array and one
 * buffer (the "batch") for all payloads. The caller frees the array with
 * `free`, and the batch with `raft_free` unless C-Raft took ownership. Returns
 * false, with nothing allocated, if out of memory. */
static bool craft_import_entries(const struct craft_entry* from, unsigned count,
                                 struct raft_entry** out) {
  size_t size = 1; /* C-Raft needs a non-null batch pointer */
  struct raft_entry* entries = calloc(count, sizeof *entries);
  for (unsigned i = 0; i < count; ++i)
    size += from[i].configuration.size;
  char* batch = raft_malloc(size);
  if (entries == NULL || batch == NULL) {
    free(entries);
    raft_free(batch);
    return false;
  }
  *out = entries;
  for (unsigned i = 0, at = 0; i < count; ++i) {
    const struct craft_bytes* bytes = &from[i].configuration;
    entries[i].term = from[i].term;
    entries[i].type = (enum raft_entry_type)from[i].kind;
    entries[i].batch = batch;
    entries[i].buf.base = batch + at;
    entries[i].buf.len = bytes->size;
    if (bytes->size != 0)
      memcpy(batch + at, bytes->data, bytes->size);
    at += (unsigned)bytes->size;
  }
  return true;
}

/* Returns false if out of memory or the input is malformed. Empty input yields
 * an empty configuration. */
static bool craft_import_configuration(const struct craft_bytes* from,
                                       struct raft_configuration* to) {
  raft_configuration_init(to);
  if (from->size == 0)
    return true;
  /* Casting away const is safe: C-Raft only reads these bytes. */
  struct raft_buffer buffer = {.base = (void*)from->data, .len = from->size};
  return raft_configuration_decode(&buffer, to) == 0;
}

static bool craft_import_snapshot(const struct craft_snapshot* from,
                                  struct raft_snapshot_metadata* to) {
  to->index = from->index;
  to->term = from->term;
  to->configuration_index = from->configuration_index;
  return craft_import_configuration(&from->configuration, &to->configuration);
}

static bool craft_import_append(const struct craft_message* from,
                                struct raft_append_entries* to) {
  to->term = from->term;
  to->prev_log_index = from->index;
  to->prev_log_term = from->index_term;
  to->leader_commit = from->commit;
  to->n_entries = from->entry_count;
  return from->entry_count == 0
         || craft_import_entries(from->entries, from->entry_count,
                                 &to->entries);
}

static bool craft_import_install(const struct craft_message* from,
                                 struct raft_install_snapshot* to) {
  to->term = from->term;
  to->last_index = from->index;
  to->last_term = from->index_term;
  to->conf_index = from->configuration_index;
  to->data.base = raft_malloc(1); /* snapshot data is sent separately */
  to->data.len = 1;
  return to->data.base != NULL
         && craft_import_configuration(&from->configuration, &to->conf);
}

/* Returns false if out of memory or the message is malformed. */
static bool craft_import_message(const struct craft_message* from,
                                 struct raft_message* to) {
  switch (from->kind) {
    case CRAFT_APPEND_ENTRIES:
      return craft_import_append(from, &to->append_entries);
    case CRAFT_INSTALL_SNAPSHOT:
      return craft_import_install(from, &to->install_snapshot);
    case CRAFT_APPEND_RESULT:
      to->append_entries_result.version = APPEND_RESULT_VERSION;
      to->append_entries_result.term = from->term;
      to->append_entries_result.rejected = from->rejected;
      to->append_entries_result.last_log_index = from->index;
      break;
    case CRAFT_REQUEST_VOTE:
      to->request_vote.version = VOTE_VERSION;
      to->request_vote.term = from->term;
      to->request_vote.candidate_id = from->peer;
      to->request_vote.last_log_index = from->index;
      to->request_vote.last_log_term = from->index_term;
      to->request_vote.disrupt_leader = from->disrupt_leader;
      to->request_vote.pre_vote = from->pre_vote;
      break;
    case CRAFT_VOTE_RESULT:
      to->request_vote_result.version = VOTE_VERSION;
      to->request_vote_result.term = from->term;
      to->request_vote_result.vote_granted = from->granted;
      to->request_vote_result.pre_vote = from->pre_vote;
      break;
    default:
      to->timeout_now.term = from->term;
      to->timeout_now.last_log_index = from->index;
      to->timeout_now.last_log_term = from->index_term;
      break;
  }
  return true;
}

/* -- creating a Raft server and passing events to it ----------------------- */

struct craft* craft_open(const struct craft_options* options) {
  char address[CRAFT_ADDRESS_SIZE];
  struct craft* self = calloc(1, sizeof *self);
  if (self == NULL)
    return NULL;
  craft_address(options->id, address);
  if (raft_init(&self->raft, NULL, NULL, options->id, address) != 0) {
    free(self);
    return NULL;
  }
  /* Disable the tracer: its static buffer is a data race between instances. */
  self->raft.tracer = NULL;
  raft_seed(&self->raft, options->seed);
  raft_set_election_timeout(&self->raft, options->election_ms);
  raft_set_heartbeat_timeout(&self->raft, options->heartbeat_ms);
  raft_set_install_snapshot_timeout(&self->raft, options->install_ms);
  raft_set_pre_vote(&self->raft, true);
  raft_set_max_inflight_entries(&self->raft, options->inflight_entries_max);
  return self;
}

void craft_close(struct craft* self) {
  raft_close(&self->raft, NULL);
  free(self->messages);
  free(self);
}

static bool export_messages(struct craft* self, const struct raft_update* from,
                            struct craft_update* to) {
  if (from->messages.n > self->message_capacity) {
    struct craft_message* grown
      = realloc(self->messages, from->messages.n * sizeof *grown);
    if (grown == NULL)
      return false;
    self->messages = grown;
    self->message_capacity = from->messages.n;
  }
  /* Copy the messages, because C-Raft overwrites its array in the next step. */
  for (unsigned i = 0; i < from->messages.n; ++i)
    craft_export_message(&from->messages.batch[i], &self->messages[i]);
  to->messages = self->messages;
  to->message_count = from->messages.n;
  return true;
}

static void export_entries(struct craft* self, const struct raft_update* from,
                           struct craft_update* to) {
  to->first = from->entries.index;
  to->count = from->entries.n;
  to->barrier = from->entries.batch == &self->raft.barrier;
  /* C-Raft passes ownership of the payload buffer back to us, but not of the
   * entry array. */
  raft_free(from->entries.batch[0].batch);
}

/* Passes one event to C-Raft. If the result is CRAFT_REJECTED or CRAFT_BROKEN,
 * the caller must free the event's memory: C-Raft 0.22.1 takes ownership of
 * submitted entries only on success. */
static enum craft_status step(struct craft* self, struct raft_event* event,
                              struct craft_update* out) {
  struct raft_update update;
  memset(&update, 0, sizeof update);
  memset(out, 0, sizeof *out);
  event->capacity = UINT16_MAX;
  switch (raft_step(&self->raft, event, &update)) {
    case 0: break;
    case RAFT_NOTLEADER:
    case RAFT_CANTCHANGE:
    case RAFT_NOSPACE:
    case RAFT_NOTFOUND:
    case RAFT_BADID: return CRAFT_REJECTED;
    default: return CRAFT_BROKEN;
  }
  if (update.flags & RAFT_UPDATE_ENTRIES)
    export_entries(self, &update, out);
  if (update.flags & RAFT_UPDATE_SNAPSHOT) {
    /* C-Raft passes us ownership of the snapshot's configuration and data
     * chunk. The caller needs neither, so free both. */
    raft_configuration_close(&update.snapshot.metadata.configuration);
    raft_free(update.snapshot.chunk.base);
    out->install = true;
  }
  if ((update.flags & RAFT_UPDATE_MESSAGES)
      && !export_messages(self, &update, out))
    return CRAFT_BROKEN;
  return CRAFT_OK;
}

static struct raft_event event_of(enum raft_event_type type, uint64_t now) {
  struct raft_event event;
  memset(&event, 0, sizeof event);
  event.type = type;
  event.time = now;
  return event;
}

enum craft_status craft_start(struct craft* self, uint64_t now,
                              const struct craft_found* found,
                              struct craft_update* out) {
  struct raft_event event = event_of(RAFT_START, now);
  struct raft_snapshot_metadata metadata;
  struct raft_entry* entries = NULL;
  if (found->count != 0
      && !craft_import_entries(found->entries, found->count, &entries))
    return CRAFT_BROKEN;
  event.start.term = found->term;
  event.start.voted_for = found->voted_for;
  event.start.start_index = found->first;
  event.start.entries = entries;
  event.start.n_entries = found->count;
  if (found->snapshot != NULL) {
    if (!craft_import_snapshot(found->snapshot, &metadata))
      return CRAFT_BROKEN;
    event.start.metadata = &metadata;
  }
  const enum craft_status status = step(self, &event, out);
  if (status == CRAFT_OK && entries != NULL)
    raft_free(entries[0].batch);
  free(entries);
  return status;
}

enum craft_status craft_submit(struct craft* self, uint64_t now,
                               const struct craft_entry* entries,
                               unsigned count, struct craft_update* out) {
  struct raft_event event = event_of(RAFT_SUBMIT, now);
  if (!craft_import_entries(entries, count, &event.submit.entries))
    return CRAFT_BROKEN;
  void* batch = event.submit.entries[0].batch;
  event.submit.n = count;
  const enum craft_status status = step(self, &event, out);
  if (status != CRAFT_OK)
    raft_free(batch);
  free(event.submit.entries);
  return status;
}

enum craft_status craft_receive(struct craft* self, uint64_t now,
                                const struct craft_message* message,
                                struct craft_update* out) {
  char address[CRAFT_ADDRESS_SIZE];
  struct raft_message to;
  memset(&to, 0, sizeof to);
  craft_address(message->peer, address);
  to.type = (enum raft_message_type)message->kind;
  to.server_id = message->peer;
  to.server_address = address;
  if (!craft_import_message(message, &to))
    return CRAFT_BROKEN;
  struct raft_event event = event_of(RAFT_RECEIVE, now);
  event.receive.message = &to;
  const enum craft_status status = step(self, &event, out);
  if (message->kind == CRAFT_APPEND_ENTRIES)
    free(to.append_entries.entries); /* `step` or C-Raft frees the payloads */
  return status;
}

void craft_forget_silent_leader(struct craft* self, uint64_t now) {
  struct raft* raft = &self->raft;
  if (raft_state(raft) != RAFT_FOLLOWER
      || now < raft->election_timer_start + raft->election_timeout)
    return;
  raft_free(raft->follower_state.current_leader.address);
  raft->follower_state.current_leader.address = NULL;
  raft->follower_state.current_leader.id = 0;
}

enum craft_status craft_persisted(struct craft* self, uint64_t now,
                                  uint64_t index, struct craft_update* out) {
  struct raft_event event = event_of(RAFT_PERSISTED_ENTRIES, now);
  event.persisted_entries.index = index;
  return step(self, &event, out);
}

enum craft_status craft_timeout(struct craft* self, uint64_t now,
                                struct craft_update* out) {
  struct raft_event event = event_of(RAFT_TIMEOUT, now);
  return step(self, &event, out);
}

enum craft_status craft_configure(struct craft* self, uint64_t now,
                                  uint64_t index,
                                  const struct craft_bytes* configuration,
                                  struct craft_update* out) {
  struct raft_event event = event_of(RAFT_CONFIGURATION, now);
  event.configuration.index = index;
  if (!craft_import_configuration(configuration, &event.configuration.conf))
    return CRAFT_BROKEN;
  return step(self, &event, out);
}

enum craft_status craft_compact(struct craft* self, uint64_t now,
                                const struct craft_snapshot* taken,
                                unsigned trailing, struct craft_update* out) {
  struct raft_event event = event_of(RAFT_SNAPSHOT, now);
  event.snapshot.trailing = trailing;
  if (!craft_import_snapshot(taken, &event.snapshot.metadata))
    return CRAFT_BROKEN;
  return step(self, &event, out);
}

enum craft_status craft_installed(struct craft* self, uint64_t now,
                                  const struct craft_snapshot* snapshot,
                                  struct craft_update* out) {
  struct raft_event event = event_of(RAFT_PERSISTED_SNAPSHOT, now);
  event.persisted_snapshot.last = true;
  if (!craft_import_snapshot(snapshot, &event.persisted_snapshot.metadata))
    return CRAFT_BROKEN;
  return step(self, &event, out);
}

enum craft_status craft_transfer(struct craft* self, uint64_t now, uint64_t to,
                                 struct craft_update* out) {
  struct raft_event event = event_of(RAFT_TRANSFER, now);
  event.transfer.server_id = to;
  return step(self, &event, out);
}

/* -- reading the state of the Raft server ---------------------------------- */

uint64_t craft_term(const struct craft* self) {
  return raft_current_term(&self->raft);
}

uint64_t craft_voted_for(const struct craft* self) {
  return raft_voted_for(&self->raft);
}

uint64_t craft_commit_index(const struct craft* self) {
  return raft_commit_index(&self->raft);
}

uint64_t craft_last_index(struct craft* self) {
  return raft_last_index(&self->raft);
}

uint64_t craft_next_timeout(const struct craft* self) {
  return raft_timeout(&self->raft);
}

uint64_t craft_leader(struct craft* self) {
  raft_id id = 0;
  const char* address = NULL;
  raft_leader(&self->raft, &id, &address);
  return id;
}

enum craft_role craft_current_role(struct craft* self) {
  switch (raft_state(&self->raft)) {
    case RAFT_LEADER: return CRAFT_LEADER;
    case RAFT_CANDIDATE: return CRAFT_CANDIDATE;
    default: return CRAFT_FOLLOWER;
  }
}

uint64_t craft_match_index(const struct craft* self, uint64_t id) {
  raft_index index = 0;
  return raft_match_index(&self->raft, id, &index) == 0 ? index : 0;
}
