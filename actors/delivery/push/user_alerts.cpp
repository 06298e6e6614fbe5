// Reads, for a user's shard, what is unread in the user's conversations.
#include "actors/delivery/push/user_alerts.hpp"

#include "actors/services/requests.hpp"

namespace caucus {

namespace {

/// Removes the conversations that a size-limited response has covered.
void drop_answered(std::vector<membership_row>& asked,
                   const std::vector<frame::conv_summary>& rows) {
  const auto last = rows.empty()
                      ? asked.end()
                      : std::ranges::find(asked, rows.back().conv.conv,
                                          &membership_row::conv);
  asked.erase(asked.begin(), last == asked.end() ? last : last + 1);
}

/// Returns the filter with which the search that found `row` must go on, if
/// any. Only the user's shard knows what earlier default levels have muted.
std::optional<alert_filter> find_next_search(const pusher_deps& deps,
                                             const user_id& user,
                                             const frame::conv_summary& row,
                                             alert_filter filter) {
  if (row.news->resume_at != message_seq{}) {
    filter.resume_at = row.news->resume_at;
    return filter;
  }
  if (!filter.groups)
    return std::nullopt;
  const auto level = deps.state->pushed(user, row.conv.conv)
                       .muted_seqs()
                       .level_of(row.news->cause);
  if (level <= filter.groups->level)
    return std::nullopt;
  filter.groups->level = level;
  filter.resume_at.emplace();
  return filter;
}

/// Stores the positions of the user's unread conversations that `is_wanted`
/// accepts. Returns the number of conversations.
task<std::size_t>
record_baseline(caf::scheduled_actor* self, const pusher_deps* deps,
                set_push_baseline baseline,
                std::function<bool(const conversation_row&)> is_wanted) {
  const auto user = baseline.user;
  std::size_t count = 0;
  for (std::string after;;) {
    read_summaries query{
      user, deps->state->conversations_of(user, after, limits::push_page)};
    if (query.memberships.empty())
      co_return count;
    query.only_unread = true;
    count += query.memberships.size();
    after = query.memberships.back().conv.value();
    if (baseline.muted_by) // the default level applies only to groups
      std::erase_if(query.memberships,
                    [](const auto& one) { return is_direct(one.conv); });
    if (!std::ranges::all_of(query.memberships, [deps](const auto& one) {
          return deps->actors.leaders.server(shard_of(one.conv)).has_value();
        }))
      co_return error_with(errc::unavailable);
    baseline.heads.clear();
    while (!query.memberships.empty()) {
      const auto rows = AWAIT(
        ask(self, deps->actors.router, query, limits::push_baseline_timeout));
      drop_answered(query.memberships, rows);
      for (const auto& row : rows)
        if ((row.read < row.conv.head || !row.unread_replies.empty())
            && is_wanted(row.conv))
          baseline.heads.emplace_back(row.conv.conv, row.conv.head);
    }
    const command change = baseline;
    if (!baseline.heads.empty())
      AWAIT(commit_command(self, deps->actors.router, shard_of(user), change));
  }
}

} // namespace

task<std::vector<frame::conv_summary>>
read_all_alerts(caf::scheduled_actor* self, const pusher_deps* deps,
                read_summaries query) {
  if (deps->settings.cluster_version() >= version_1_3)
    query.alerts->resume_at.emplace();
  std::vector<frame::conv_summary> found;
  std::vector<read_summaries> queries{query};
  while (!queries.empty()) {
    auto rows = AWAIT(
      ask(self, deps->actors.router, queries.back(), limits::command_timeout));
    const auto filter = *queries.back().alerts;
    drop_answered(queries.back().memberships, rows);
    if (queries.back().memberships.empty())
      queries.pop_back();
    for (auto& row : rows) {
      query.alerts = find_next_search(*deps, query.user, row, filter);
      if (!query.alerts) {
        found.push_back(std::move(row));
        continue;
      }
      query.memberships = {{.conv = row.conv.conv}};
      queries.push_back(query);
    }
  }
  co_return found;
}

task<frame::reply> record_push_baseline(caf::scheduled_actor* self,
                                        const pusher_deps* deps,
                                        user_call call) {
  if (deps->settings.cluster_version() < version_1_3)
    co_return frame::reply{frame::done{}};
  const auto* change = get_if<frame::notifications_set>(&call.op);
  const auto groups = deps->settings.default_level_of(
    deps->state->user(call.user).value_or(user_row{}));
  const bool is_needed = change != nullptr
                           ? groups && change->group_level < groups->level
                           : deps->state->devices_of(call.user).empty();
  set_push_baseline baseline{call.user};
  std::function<bool(const conversation_row&)> is_wanted
    = [](const conversation_row&) { return true; };
  if (change != nullptr && is_needed) {
    baseline.muted_by = groups->level;
    is_wanted = [groups](const conversation_row& conv) {
      return default_in_group(groups, conv.by_backend).has_value();
    };
  }
  if (!is_needed)
    co_return frame::reply{frame::done{}};
  const auto count = AWAIT(record_baseline(self, deps, baseline, is_wanted));
  co_return frame::with_units(frame::done{}, count);
}

} // namespace caucus
