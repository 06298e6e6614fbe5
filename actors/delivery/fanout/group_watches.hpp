// Tracks which connections watch a group's presence and typing indicators.
#pragma once

#include "model/frames/frame.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus {

/// One I/O thread's subscriptions to the presence of group members (watches),
/// and the presence changes not yet sent to the watchers (only the latest per
/// member). Changes are batched, so watchers get at most one event per group
/// per limits::presence_batch_time.
class group_watches {
public:
  /// An opaque connection id, chosen by the caller.
  using watcher = std::uint64_t;

  /// Registers a subscription to the group's presence (a watch), which is
  /// inactive until `grant` authorises it. Returns false if the connection
  /// already has limits::group_watches_max watches.
  bool ask(watcher who, const conv_id& conv) {
    auto& convs = of_watcher_[who];
    if (std::ranges::find(convs, conv) != convs.end())
      return true;
    if (convs.size() >= limits::group_watches_max)
      return false;
    convs.push_back(conv);
    groups_[conv].watchers.try_emplace(who);
    return true;
  }

  /// Returns the groups whose presence the connection subscribes to, including
  /// subscriptions that are not authorised yet.
  [[nodiscard]] std::vector<conv_id> groups_of(watcher who) const {
    const auto i = of_watcher_.find(who);
    return i == of_watcher_.end() ? std::vector<conv_id>{} : i->second;
  }

  /// Returns the connections that have an authorised subscription to the
  /// group's presence.
  [[nodiscard]] std::vector<watcher> watchers_of(const conv_id& conv) const {
    std::vector<watcher> found;
    if (const auto i = groups_.find(conv); i != groups_.end())
      for (const auto& [who, since] : i->second.watchers)
        if (since)
          found.push_back(who);
    return found;
  }

  /// Activates a presence subscription, unless it has been dropped since `ask`
  /// registered it. The node must have subscribed to the group's channel.
  ///
  /// The watcher now reads the members' presence, so it gets none of the
  /// changes that are already queued. Those may be outdated by a change or a
  /// block that this node has not received.
  void grant(watcher who, const conv_id& conv) {
    const auto i = groups_.find(conv);
    if (i == groups_.end() || !i->second.watchers.contains(who))
      return;
    if (auto& since = i->second.watchers[who]; !since)
      since = next_number_;
  }

  void drop(watcher who, const conv_id& conv) {
    const auto convs = of_watcher_.find(who);
    if (convs == of_watcher_.end() || std::erase(convs->second, conv) == 0)
      return;
    if (convs->second.empty())
      of_watcher_.erase(convs);
    const auto i = groups_.find(conv);
    i->second.watchers.erase(who);
    if (!i->second.watchers.empty())
      return;
    for (const auto& [user, queued] : i->second.changes)
      queued_.erase({user, conv});
    groups_.erase(i);
  }

  void drop_all(watcher who) {
    if (const auto convs = of_watcher_.find(who); convs != of_watcher_.end())
      for (const auto& conv : std::vector{convs->second}) // copy: `drop` erases
        drop(who, conv);
  }

  [[nodiscard]] bool is_watched(const conv_id& conv) const {
    return groups_.contains(conv);
  }

  /// Keeps the numbering, so that a `member_check` in flight covers no later
  /// change.
  void clear() {
    groups_.clear();
    of_watcher_.clear();
    queued_.clear();
    waiting_.clear();
  }

  /// Queues a user's presence change for the watchers of `groups`, except for
  /// the users in the sorted list `hidden_from`.
  void changed(const frame::presence_row& row,
               const std::vector<conv_id>& groups, mono_ms now,
               const std::vector<user_id>& hidden_from = {}) {
    if (groups_.empty())
      return;
    const change news{next_number_++, row,
                      hidden_from.empty()
                        ? nullptr
                        : std::make_shared<std::vector<user_id>>(hidden_from)};
    for (const auto& conv : groups) {
      const auto i = groups_.find(conv);
      if (i == groups_.end())
        continue;
      if (i->second.changes.empty())
        wait(conv, i->second, now);
      i->second.changes.insert_or_assign(row.user, news);
      queued_.emplace(row.user, conv);
    }
  }

  /// A change that is queued in a group which the user has left would reach
  /// watchers after the newer status.
  void drop_changes_outside(const user_id& user,
                            const std::vector<conv_id>& groups) {
    for (auto i = queued_.lower_bound({user, {}});
         i != queued_.end() && i->first == user;) {
      if (std::ranges::find(groups, i->second) != groups.end()) {
        ++i;
      } else {
        groups_.at(i->second).changes.erase(user);
        i = queued_.erase(i);
      }
    }
  }

  /// Hides the queued presence changes of `user` from `viewer`.
  void withdraw(const user_id& user, const user_id& viewer) {
    for (auto& [conv, watched] : groups_) {
      const auto i = watched.changes.find(user);
      if (i == watched.changes.end() || i->second.is_hidden_from(viewer))
        continue;
      auto& hidden = i->second.hidden_from;
      if (!hidden)
        hidden = std::make_shared<std::vector<user_id>>();
      hidden->insert(std::ranges::lower_bound(*hidden, viewer), viewer);
    }
  }

  struct change {
    std::uint64_t number; // ascending, in the order of the calls to `changed`
    frame::presence_row row;
    /// Users who must not see this change: sorted, and null if there are none.
    /// Shared between all groups in which the change is queued.
    std::shared_ptr<std::vector<user_id>> hidden_from;

    [[nodiscard]] bool is_hidden_from(const user_id& viewer) const {
      return hidden_from && std::ranges::binary_search(*hidden_from, viewer);
    }
  };

  struct recipient {
    watcher id;
    std::uint64_t since; // the number of the first change that it receives
  };

  /// One presence event and the connections that receive it.
  struct batch {
    frame::presence_batch_event event;
    std::vector<recipient> who{};
    std::vector<change> changes{}; // one for each row of `event`

    /// Returns the event with only the changes that `to`, a connection of
    /// `viewer`, receives. Returns nothing if it receives all of them.
    [[nodiscard]] std::optional<frame::presence_batch_event>
    filter_for(const recipient& to, const user_id& viewer) const {
      const auto receives = [&](const change& news) {
        return news.number >= to.since && !news.is_hidden_from(viewer);
      };
      if (std::ranges::all_of(changes, receives))
        return std::nullopt;
      frame::presence_batch_event own{event.conv, {}};
      for (const auto& news : changes)
        if (receives(news))
          own.rows.push_back(news.row);
      return own;
    }
  };

  /// The users of a group's next batch. The caller asks the group's shard which
  /// of them are members, and then calls `take` or `retry`.
  struct member_check {
    conv_id conv;
    std::vector<user_id> users{}; // sorted
    std::uint64_t before = 0;     // covers the changes with a lower number
  };

  /// Low user ids go first, because those members are on the first page of
  /// `conv.members`.
  [[nodiscard]] std::vector<member_check> due(mono_ms now) {
    std::vector<member_check> result;
    while (!waiting_.empty() && waiting_.begin()->first <= now) {
      const auto [due, conv] = *waiting_.begin();
      waiting_.erase(waiting_.begin());
      const auto i = groups_.find(conv);
      if (i == groups_.end() || i->second.due != due
          || i->second.changes.empty())
        continue; // all subscribers have left in the meantime
      result.push_back({conv,
                        i->second.changes | std::views::keys
                          | std::views::take(rows_max_of(i->second))
                          | std::ranges::to<std::vector>(),
                        next_number_});
    }
    return result;
  }

  /// Builds the batch from the changes of the sorted `members`, and drops those
  /// of the other checked users. A change that followed the check waits for the
  /// next one, because its user may have left or joined in between.
  [[nodiscard]] std::optional<batch> take(const member_check& check,
                                          const std::vector<user_id>& members,
                                          mono_ms now) {
    const auto i = groups_.find(check.conv);
    if (i == groups_.end())
      return std::nullopt;
    auto& watched = i->second;
    batch result{{check.conv, {}}};
    for (const auto& [who, since] : watched.watchers)
      if (since)
        result.who.push_back({who, *since});
    for (const auto& user : check.users) {
      const auto news = watched.changes.find(user);
      if (news == watched.changes.end() || news->second.number >= check.before)
        continue;
      if (std::ranges::binary_search(members, user)) {
        result.event.rows.push_back(news->second.row);
        result.changes.push_back(std::move(news->second));
      }
      watched.changes.erase(news);
      queued_.erase({user, check.conv});
    }
    retry(check, now);
    if (result.who.empty() || result.changes.empty())
      return std::nullopt;
    return result;
  }

  /// Schedules the next check of the group's remaining changes.
  void retry(const member_check& check, mono_ms now) {
    if (const auto i = groups_.find(check.conv);
        i != groups_.end() && !i->second.changes.empty())
      wait(check.conv, i->second, now);
  }

  /// Returns when to call `due` next, or nothing if no change is queued.
  [[nodiscard]] std::optional<mono_ms> next() const {
    return waiting_.empty() ? std::nullopt
                            : std::optional{waiting_.begin()->first};
  }

private:
  struct group {
    /// The values are `recipient::since`, and empty until `grant`.
    std::map<watcher, std::optional<std::uint64_t>> watchers;
    std::map<user_id, change> changes;
    mono_ms due = 0; // when `changes` is sent
  };

  static mono_ms interval_of(const group& watched) {
    const auto count = static_cast<mono_ms>(watched.watchers.size());
    return std::max<mono_ms>(
      std::clamp<mono_ms>(count
                            * in_ms(limits::presence_batch_time_per_watcher),
                          in_ms(limits::presence_batch_time),
                          in_ms(limits::presence_batch_time_max)),
      count * 1000 / mono_ms{limits::presence_batches_per_second});
  }

  void wait(const conv_id& conv, group& watched, mono_ms now) {
    watched.due = now + interval_of(watched);
    waiting_.emplace(watched.due, conv);
  }

  static std::size_t rows_max_of(const group& watched) {
    return std::min(limits::presence_batch_max,
                    limits::presence_rows_per_second
                      * static_cast<std::size_t>(interval_of(watched)) / 1000
                      / watched.watchers.size());
  }

  std::unordered_map<conv_id, group> groups_;
  std::unordered_map<watcher, std::vector<conv_id>> of_watcher_;
  std::set<std::pair<user_id, conv_id>> queued_; // indexes `changes` by user
  /// Groups with queued presence changes, ordered by due time.
  std::multimap<mono_ms, conv_id> waiting_;
  std::uint64_t next_number_ = 0; // see `change::number`
};

} // namespace caucus
