// Finds one page of a search in this node's shards.
#pragma once

#include "storage/search/node_index.hpp"
#include "storage/search/pattern.hpp"

namespace caucus::search {

/// A position is some bytes. Ascending positions are the newest message first.
struct request {
  pattern wanted;
  user_id user{};
  std::vector<conv_id> convs{}; // those without `user` are skipped
  std::string after{};          // a position, or empty
};

struct outcome {
  /// The page covers all positions up to this one. Empty: it got to the end.
  std::string stopped_at{};
  bool is_complete = true;
  reading work{};
};

/// Takes a message and its position. False: the page is full without it. It
/// must accept the first one.
using match_sink
  = std::function<bool(frame::matched_message, const std::string&)>;

/// Gives the matching messages to `sink`, the newest first. The index only
/// proposes them: membership and text come from the store. Blocks.
[[nodiscard]] outcome find_messages(storage::state_store& store,
                                    node_index& index, request asked,
                                    const match_sink& sink);

} // namespace caucus::search
