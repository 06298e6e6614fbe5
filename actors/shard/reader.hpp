// Answers reads that may wait for the disk.
#pragma once

#include "actors/fair_queue.hpp"
#include "actors/fatal.hpp"
#include "actors/read_floor.hpp"
#include "actors/shard/interface.hpp"
#include "model/asker.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"
#include "storage/log_store.hpp"
#include "storage/state_store.hpp"

#include <functional>

namespace caucus {

/// The node's own reads are small and done at once. Clients' pages wait for
/// their turn, and users take turns. Reads block, so the node spawns a few of
/// these actors, detached. If the log cannot be read, the process ends.
///
/// The sender believes that this node leads the shard. If others know of newer
/// entries, another node leads by now, and a client would miss what happened
/// since. Then the answer is errc::unavailable, and the sender tries again.
class reader_state {
public:
  static inline const char* name = "reader";

  reader_state(reader_actor::pointer self, storage::state_store* state,
               storage::log_store* log, fatal_handler fatal,
               const read_floor* floor = nullptr);
  reader_actor::behavior_type make_behavior();

private:
  /// A page that a client waits for.
  struct page {
    std::function<void(errc)> finish; // errc::none: reads and answers
    asker by;
    mono_ms until = 0; // after this nobody waits for it
  };

  /// Answers with the result of `read`, when it is the user's turn.
  template <class R, class Query, class Found>
  caf::result<R> in_turn(const Query& query,
                         Found (*read)(storage::state_store&, const Query&));
  void next_turn();
  template <class Query>
  [[nodiscard]] bool is_outdated(const Query& query) const;
  caf::result<std::vector<log_entry>> entries(const read_log& query);

  reader_actor::pointer self_;
  fair_queue<user_id, page> pages_{limits::reads_waiting_max};
  storage::state_store* state_;
  storage::log_store* log_;
  fatal_handler fatal_;
  const read_floor* floor_; // null in some tests
};

using reader_impl = reader_actor::stateful_impl<reader_state>;

} // namespace caucus
