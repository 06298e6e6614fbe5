// Searches a user's messages, and lists mentions and threads: chooses among the
// user's conversations, then queries the leaders of their shards.
#include "actors/reading/message_lists.hpp"

#include "actors/reading/lists/list_pages.hpp"
#include "actors/reading/user_lists.hpp"
#include "actors/services/requests.hpp"
#include "model/limits/search.hpp"
#include "support/encoding/base64.hpp"

#include <ranges>

namespace caucus {

namespace {

/// Returns at most limits::search_conversations_max conversations.
task<std::vector<conv_id>> read_first_ids(list_owner owner) {
  const read_memberships all{owner.user, {}, limits::search_conversations_max};
  const auto found = AWAIT(read_own_list(owner, all));
  co_return std::ranges::to<std::vector>(
    found | std::views::transform(&membership_row::conv));
}

template <class Query>
task<frame::reply> read_in(list_owner owner, std::vector<conv_id> convs,
                           read_list list) {
  const auto units = convs.size() / rows_per_unit;
  get<Query>(list.query).convs = std::move(convs);
  auto page
    = AWAIT(ask(owner.self, owner.services->actors.router, std::move(list)));
  co_return frame::with_units(std::move(page), units);
}

std::int64_t rank_of_cursor(const std::string& cursor) {
  return rank_of(from_base64url(cursor).value_or(""));
}

/// The conversations whose first rows come first in a list. It keeps one more
/// than a query may name.
class first_conversations {
public:
  /// The conversations that hold all rows of the list up to some rank.
  struct prefix {
    std::vector<conv_id> convs{};
    std::optional<std::int64_t> last_rank{}; // empty: the whole list
  };

  void add(std::vector<inbox::keyed_row> rows) {
    keep_first(rows);
    for (const auto& [rank, membership] : rows)
      ranked_.emplace_back(rank, membership->conv);
    keep_first(ranked_);
  }

  /// Chooses those that begin up to the rank `after`, and the next `count`.
  [[nodiscard]] prefix choose(std::int64_t after, std::size_t count) const {
    std::vector<std::int64_t> later;
    for (const auto& [rank, conv] : ranked_)
      if (rank > after)
        later.push_back(rank);
    prefix chosen;
    if (later.size() > count) {
      const auto last
        = std::next(later.begin(), static_cast<std::ptrdiff_t>(count - 1));
      std::ranges::nth_element(later, last);
      chosen.last_rank = *last;
    }
    for (const auto& [rank, conv] : ranked_)
      if (rank <= chosen.last_rank.value_or(rank))
        chosen.convs.push_back(conv);
    return chosen;
  }

private:
  static void keep_first(auto& rows) {
    constexpr std::ptrdiff_t count = limits::search_conversations_max + 1;
    if (std::ssize(rows) <= count)
      return;
    std::ranges::nth_element(rows, rows.begin() + count, {},
                             [](const auto& row) { return row.first; });
    rows.resize(count);
  }

  std::vector<std::pair<std::int64_t, conv_id>> ranked_;
};

/// Returns the same page as a query in all conversations, but asks only those
/// whose first rows come first. If rows are skipped, for example in hidden
/// history, the page may need more conversations.
template <class Query>
task<frame::reply> read_ranked(list_owner owner, cached_inbox cached,
                               inbox_order order, read_list list) {
  first_conversations first;
  const key_sink sink = [&first](auto rows) { first.add(std::move(rows)); };
  const auto reads = AWAIT(scan_keys(owner, cached, order, sink));
  if (reads.missing.any())
    co_return error_with(errc::unavailable);
  std::size_t units = reads.work.units();
  for (auto count = page_rows(list.limit) + 1;; count *= 4) {
    const auto chosen = first.choose(rank_of_cursor(list.after), count);
    if (chosen.convs.size() > limits::search_conversations_max)
      co_return error_with(errc::too_large,
                           "the list ends after "
                             + std::to_string(limits::search_conversations_max)
                             + " conversations");
    auto page = AWAIT(read_in<Query>(owner, chosen.convs, list));
    if (const auto& next = get<typename Query::page>(page).next;
        !chosen.last_rank
        || (!next.empty() && rank_of_cursor(next) <= *chosen.last_rank))
      co_return frame::with_units(std::move(page), units);
    units += page.units;
  }
}

template <class Query>
task<frame::reply> list_everywhere(list_owner owner, inbox_order order,
                                   read_list list) {
  if (list.limit == 0)
    list.limit = limits::match_page_default;
  const auto cached = AWAIT(open_inbox(owner));
  if (!cached.list) {
    const auto convs = AWAIT(read_first_ids(owner));
    if (convs.size() < limits::search_conversations_max
        || owner.services->settings.cluster_version() < version_1_3)
      co_return AWAIT(read_in<Query>(owner, convs, list));
  }
  co_return AWAIT(read_ranked<Query>(owner, cached, order, list));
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
  std::vector<conv_id> convs;
  if (cached.list)
    convs = cached.list->first_ids(limits::search_conversations_max);
  else
    convs = AWAIT(read_first_ids(owner));
  auto page = AWAIT(read_in<messages_query>(owner, std::move(convs), list));
  co_return frame::with_units(std::move(page), cached.work.units());
}

task<frame::reply> list_own_mentions(list_owner owner,
                                     frame::mention_list request) {
  return list_everywhere<mentions_query>(owner, inbox_order::mentions,
                                         {mentions_query{owner.user},
                                          request.before,
                                          request.limit,
                                          {},
                                          owner.user,
                                          owner.by});
}

task<frame::reply> list_own_threads(list_owner owner,
                                    frame::thread_list request) {
  return list_everywhere<threads_query>(owner, inbox_order::threads,
                                        {threads_query{owner.user},
                                         request.before,
                                         request.limit,
                                         {},
                                         owner.user,
                                         owner.by});
}

} // namespace caucus
