// Reads a user's list of conversations, and what is new in them, from disk.
#pragma once

#include "actors/reading/page_budget.hpp"
#include "actors/reading/reader_queries.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"
#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"

#include <algorithm>

namespace caucus {

/// How many rows a page may have if the client wants `limit`. 0: the default.
[[nodiscard]] constexpr std::size_t page_rows(std::size_t limit) noexcept {
  return limit == 0 ? limits::list_page_max
                    : std::min(limit, limits::list_page_max);
}

/// Whose list is read. `self`, the actor of the user's shard, waits for the
/// readers.
struct list_owner {
  caf::scheduled_actor* self;
  services_ptr services;
  user_id user;
  cancel_token by;
};

/// Answers `conv.list`: a page of the user's conversations.
task<frame::reply> list_conversations(list_owner owner,
                                      frame::conv_list request);

/// Answers `sync`: everything that is new for this client, until the page is
/// full. Fails as `cursor_codec::parse` does, and with errc::cursor_expired if
/// the cursor is ahead of a log.
task<frame::reply> sync_conversations(list_owner owner, frame::sync request);

/// Collects rows for an answer to `sync` until it is full.
class sync_budget {
public:
  /// Takes what fits, in order. Answers whether there is room for more.
  bool add(sync_rows&& part) {
    for (auto& row : part.rows) {
      const auto messages = row.messages.size() + row.unfinished.size()
                            + (row.changed ? row.changed->size() : 0);
      if (!budget_.take(net::encoded_size(row), messages)) {
        page_.more = true;
        return false;
      }
      page_.conversations.push_back(std::move(row));
    }
    page_.more = page_.more || part.more;
    return !page_.more;
  }

  /// The answer. Call it once, at the end. `next` names the last row of the
  /// page. Pages follow the order of conversation ids, so a client gets to the
  /// end even if its `since` names few conversations.
  frame::sync_page take() {
    if (page_.more && !page_.conversations.empty())
      page_.next = page_.conversations.back().summary.conv.conv.value();
    return std::move(page_);
  }

private:
  frame::sync_page page_;
  page_budget budget_ = page_budget::of_sync();
};

} // namespace caucus
