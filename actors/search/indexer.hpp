// Adds new messages to the search index in the background.
#pragma once

#include "actors/services/services.hpp"
#include "storage/search/node_index.hpp"

#include <caf/all.hpp>

namespace caucus {

/// INDEXER: one per node, on a dedicated thread.
using indexer_actor = caf::typed_actor<
  // INTERNAL: timer for the next indexing step.
  caf::result<void>(caf::tick_atom)>;

/// `index` must outlive the actor.
[[nodiscard]] indexer_actor spawn_indexer(caf::actor_system& system,
                                          services_ptr services,
                                          search::node_index* index);

} // namespace caucus
