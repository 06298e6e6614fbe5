// Searches a user's messages: reads the user's conversation list, then queries
// the leaders of those conversations' shards.
#include "actors/search/message_search.hpp"

#include "actors/reading/lists/list_pages.hpp"
#include "actors/reading/user_lists.hpp"
#include "actors/services/requests.hpp"
#include "model/limits/search.hpp"
#include "support/encoding/base64.hpp"

namespace caucus {

namespace {

/// Runs the query in all of the user's conversations. `cached` may be null.
template <class Query>
task<frame::reply> read_everywhere(list_owner owner, inbox_ptr cached,
                                   read_list list) {
  auto& convs = get<Query>(list.query).convs;
  if (cached) {
    convs = cached->first_ids(limits::search_conversations_max);
  } else {
    const read_memberships all{list.user, {}, limits::search_conversations_max};
    const auto found = AWAIT(read_own_list(owner, all));
    for (const auto& membership : found)
      convs.push_back(membership.conv);
  }
  const auto units = convs.size() / rows_per_unit;
  auto page
    = AWAIT(ask(owner.self, owner.services->actors.router, std::move(list)));
  co_return frame::with_units(std::move(page), units);
}

std::int64_t rank_of_cursor(const std::string& cursor) {
  return rank_of(from_base64url(cursor).value_or(""));
}

/// The conversations that hold all rows of a list up to some rank.
struct list_prefix {
  std::vector<conv_id> convs{};
  std::optional<std::int64_t> last_rank{}; // empty: the whole list
};

/// Chooses the conversations that begin up to the rank `after`, and the next
/// `count`.
list_prefix choose_prefix(const std::vector<inbox::keyed_row>& rows,
                          std::int64_t after, std::size_t count) {
  std::vector<std::int64_t> later;
  for (const auto& [rank, membership] : rows)
    if (rank > after)
      later.push_back(rank);
  list_prefix prefix;
  if (later.size() > count) {
    const auto last
      = std::next(later.begin(), static_cast<std::ptrdiff_t>(count - 1));
    std::ranges::nth_element(later, last);
    prefix.last_rank = *last;
  }
  for (const auto& [rank, membership] : rows)
    if (rank <= prefix.last_rank.value_or(rank))
      prefix.convs.push_back(membership->conv);
  return prefix;
}

/// Returns the same page as `read_everywhere`, but asks only the conversations
/// whose first rows come first. If rows are skipped, for example in hidden
/// history, the page may need more conversations.
template <class Query>
task<frame::reply> read_ranked(list_owner owner, inbox_order order,
                               read_list list) {
  if (list.limit == 0)
    list.limit = limits::match_page_default;
  const auto cached = AWAIT(open_inbox(owner));
  if (!cached)
    co_return AWAIT(read_everywhere<Query>(owner, nullptr, list));
  const auto reads = AWAIT(refresh_keys(owner, cached, order, true));
  if (reads.missing.any())
    co_return error_with(errc::unavailable);
  std::size_t units = reads.work.units();
  for (auto count = page_rows(list.limit) + 1;; count *= 4) {
    const auto prefix = choose_prefix(cached->keys(order, {}),
                                      rank_of_cursor(list.after), count);
    if (prefix.convs.size() > limits::search_conversations_max)
      co_return error_with(errc::too_large,
                           "the list ends after "
                             + std::to_string(limits::search_conversations_max)
                             + " conversations");
    get<Query>(list.query).convs = prefix.convs;
    auto page = AWAIT(ask(owner.self, owner.services->actors.router, list));
    if (const auto& next = get<typename Query::page>(page).next;
        !prefix.last_rank
        || (!next.empty() && rank_of_cursor(next) <= *prefix.last_rank))
      co_return frame::with_units(std::move(page), units);
    units += page.units;
  }
}

} // namespace

task<frame::reply> search_own_messages(list_owner owner,
                                       frame::msg_search request) {
  const read_list list{messages_query{request.text, request.filter, owner.user},
                       request.before,
                       request.limit,
                       {},
                       owner.user,
                       owner.by};
  const auto cached = AWAIT(open_inbox(owner));
  co_return AWAIT(read_everywhere<messages_query>(owner, cached, list));
}

task<frame::reply> list_own_mentions(list_owner owner,
                                     frame::mention_list request) {
  return read_ranked<mentions_query>(owner, inbox_order::mentions,
                                     {mentions_query{owner.user},
                                      request.before,
                                      request.limit,
                                      {},
                                      owner.user,
                                      owner.by});
}

task<frame::reply> list_own_threads(list_owner owner,
                                    frame::thread_list request) {
  return read_ranked<threads_query>(owner, inbox_order::threads,
                                    {threads_query{owner.user},
                                     request.before,
                                     request.limit,
                                     {},
                                     owner.user,
                                     owner.by});
}

} // namespace caucus
