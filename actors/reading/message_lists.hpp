// Searches messages, and lists mentions and threads, in a user's conversations.
#pragma once

#include "actors/reading/inbox_reads.hpp"

namespace caucus {

/// Handles `msg.search` without `conv`.
task<frame::reply> search_own_messages(list_owner owner,
                                       frame::msg_search request);

task<frame::reply> list_own_mentions(list_owner owner,
                                     frame::mention_list request);

task<frame::reply> list_own_threads(list_owner owner,
                                    frame::thread_list request);

} // namespace caucus
