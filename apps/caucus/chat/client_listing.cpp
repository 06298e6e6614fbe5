// How the chat client loads the conversation list: the most recent page at
// startup, and the rest on demand.
#include "apps/caucus/chat/client.hpp"
#include "model/limits.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <iterator>
#include <utility>

namespace caucus::cli::chat {

void client::load_newest() {
  ask({{"op", "conv.list"},
       {"order", "recent"},
       {"limit", limits::list_page_max}},
      [this](const packet& page) {
        cursor_ = page.partial ? std::string{} : page.cursor;
        if (page.rejected)
          return end_catch_up(page);
        for (const auto& row : page.rows)
          take_row(row);
        has_all_ = page.next.empty() && !page.partial;
        // Without a cursor, `sync` must name every conversation. After a
        // reload, the open conversation may be an older one.
        if (has_all_ || (!cursor_.empty() && !is_reloaded_))
          end_catch_up(page);
        else
          start_listing();
      });
}

void client::load_all(std::function<void()> then) {
  list_waiters_.push_back(std::move(then));
  serve_list_waiters();
}

void client::serve_list_waiters() {
  if (has_all_)
    for (const auto& then : std::exchange(list_waiters_, {}))
      then();
  else if (!list_waiters_.empty() && has_list_ && open_ranges_ == 0
           && state_ == client_state::online)
    start_listing();
}

/// Paginates by ID, which is a stable order. The loaded conversations are a
/// sample of all, so their IDs split the list into ranges of similar length.
void client::start_listing() {
  const auto& loaded = registry_.all();
  const auto count
    = loaded.size() < limits::list_page_max ? 1 : limits::pages_in_flight_max;
  std::vector<std::string> bounds(count + 1);
  for (std::size_t i = 1; i < count; ++i)
    bounds[i]
      = std::next(loaded.begin(),
                  static_cast<std::ptrdiff_t>(i * loaded.size() / count))
          ->first;
  open_ranges_ = count;
  for (std::size_t i = 0; i < count; ++i)
    load_range(bounds[i], bounds[i + 1]);
}

void client::stop_listing() {
  open_ranges_ = 0;
  ++listing_;
}

void client::load_range(const std::string& after, const std::string& last) {
  json command{{"op", "conv.list"}, {"limit", limits::list_page_max}};
  if (!after.empty())
    command["after"] = after;
  ask(command, [this, after, last, mine = listing_](const packet& page) {
    if (mine != listing_ || !connected())
      return;
    if (page.rejected && page.rejected->code != "rate_limited")
      return lose("server error: " + page.rejected->code); // try another node
    if (page.rejected || page.partial)
      return later(retry_delay, [this, after, last, mine] {
        if (mine == listing_)
          load_range(after, last);
      });
    for (const auto& row : page.rows)
      take_row(row);
    if (!page.next.empty() && (last.empty() || page.next < last))
      return load_range(page.next, last);
    if (--open_ranges_ > 0)
      return;
    has_all_ = true;
    if (has_list_)
      serve_list_waiters();
    else
      end_catch_up(page);
  });
}

} // namespace caucus::cli::chat
