// Copies a shard's tables from another node, for a replica that is new or too
// far behind.
#pragma once

#include "actors/actor_clock.hpp"
#include "actors/fatal.hpp"
#include "actors/replica/snapshot_pull.hpp"
#include "actors/services.hpp"
#include "storage/snapshot_store.hpp"

#include <cstdint>
#include <deque>
#include <optional>

namespace caucus {

/// Copies one shard after the other, in the order of the requests. It writes
/// one chunk while the next one is on its way, so at most two are in memory.
/// Each shard's replica asks for one snapshot at a time. The actor blocks, so
/// the node spawns it detached. A failed write ends the process.
class snapshot_fetch_state {
public:
  static inline const char* name = "snapshot_fetch";

  snapshot_fetch_state(snapshot_fetch_actor::pointer self, services_ptr world,
                       storage::snapshot_store* store, fatal_handler fatal);
  snapshot_fetch_actor::behavior_type make_behavior();

private:
  struct job {
    fetch_snapshot request;
    caf::typed_response_promise<void> answer;
  };

  caf::result<void> accept(const fetch_snapshot& request);
  void begin();
  void ask_when_due();
  void ask();
  void answered(std::uint64_t number, const snapshot_chunk& chunk);
  void failed(std::uint64_t number);
  void stage(const snapshot_chunk& chunk, bool last);
  void end(errc how);
  void tick();
  void die(const storage::io_status& why);

  snapshot_fetch_actor::pointer self_;
  services_ptr world_;
  storage::snapshot_store* store_;
  fatal_handler fatal_;
  std::deque<job> jobs_; // the first one is under way
  std::optional<snapshot_pull> pull_;
  byte_pace pace_;
  /// Number of the pending request; 0: none. Answers to others are ignored.
  std::uint64_t asked_ = 0;
  std::uint64_t last_number_ = 0;
  mono_ms ask_at_ = 0;
  mono_ms sweep_at_ = 0;
  tick_timer timer_;
  bool dead_ = false;
};

using snapshot_fetch_impl
  = snapshot_fetch_actor::stateful_impl<snapshot_fetch_state>;

} // namespace caucus
