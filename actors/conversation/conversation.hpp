// The conversation actor. One runs for each active conversation.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// `term` is the Raft term in which this node leads the conversation's shard.
conversation_actor spawn_conversation(caf::actor_system& system,
                                      services_ptr services, conv_id conv,
                                      shard_actor shard, log_term term);

} // namespace caucus
