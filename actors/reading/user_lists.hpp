// Implements `conv.list` and `sync` over a user's conversation list.
#pragma once

#include "actors/reading/inbox_reads.hpp"
#include "actors/reading/page_budget.hpp"
#include "actors/reading/reader_queries.hpp"
#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"

#include <algorithm>

namespace caucus {

/// Returns the page size for a requested `limit`, where 0 selects the default.
[[nodiscard]] constexpr std::size_t page_rows(std::size_t limit) noexcept {
  return limit == 0 ? limits::list_page_max
                    : std::min(limit, limits::list_page_max);
}

/// Handles `conv.list`: returns a page of the user's conversations.
task<frame::reply> list_conversations(list_owner owner,
                                      frame::conv_list request);

/// Handles `sync`: returns one page of the changes that the client has missed.
/// Fails with the errors of `cursor_codec::parse`, or with errc::cursor_expired
/// if the cursor is ahead of a Raft log.
task<frame::reply> sync_conversations(list_owner owner, frame::sync request);

/// Collects rows for a `sync` response until the page is full.
class sync_budget {
public:
  /// Adds as many rows as fit, in order. Returns false if the page is full.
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

  /// Returns the finished page; call it once. `next` is the id of its last
  /// conversation. Pages are ordered by conversation id, so pagination
  /// terminates even if the client sends its last seq (`since`) for only a few
  /// conversations.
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
