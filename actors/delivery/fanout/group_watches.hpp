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
    groups_[conv].watchers.emplace(who, false);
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
      for (const auto& [who, allowed] : i->second.watchers)
        if (allowed)
          found.push_back(who);
    return found;
  }

  /// Activates a presence subscription, unless it has been dropped since `ask`
  /// registered it. The node must have subscribed to the group's channel.
  void grant(watcher who, const conv_id& conv) {
    const auto i = groups_.find(conv);
    if (i == groups_.end() || !i->second.watchers.contains(who))
      return;
    i->second.watchers[who] = true;
    i->second.is_subscribed = true;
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

  void clear() { *this = {}; }

  /// Queues a user's presence change for the watchers of `groups`, except for
  /// the users in the sorted list `hidden_from`.
  void changed(const frame::presence_row& row,
               const std::vector<conv_id>& groups, mono_ms now,
               const std::vector<user_id>& hidden_from = {}) {
    if (groups_.empty())
      return;
    drop_changes_outside(row.user, groups);
    const change news{row,
                      hidden_from.empty()
                        ? nullptr
                        : std::make_shared<std::vector<user_id>>(hidden_from)};
    for (const auto& conv : groups) {
      const auto i = groups_.find(conv);
      if (i == groups_.end() || !i->second.is_subscribed)
        continue;
      if (i->second.changes.empty())
        wait(conv, i->second, now);
      i->second.changes.insert_or_assign(row.user, news);
      queued_.emplace(row.user, conv);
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
    frame::presence_row row;
    /// Users who must not see this change: sorted, and null if there are none.
    /// Shared between all groups in which the change is queued.
    std::shared_ptr<std::vector<user_id>> hidden_from;

    [[nodiscard]] bool is_hidden_from(const user_id& viewer) const {
      return hidden_from && std::ranges::binary_search(*hidden_from, viewer);
    }
  };

  /// One presence event and the connections that receive it.
  struct batch {
    frame::presence_batch_event event;
    std::vector<watcher> who;
    std::vector<change> restricted{}; // rows hidden from some viewers

    /// Returns a copy of the event without the presence changes hidden from
    /// `viewer`, or nothing if `viewer` may see all of them.
    [[nodiscard]] std::optional<frame::presence_batch_event>
    filter_for(const user_id& viewer) const {
      std::optional<frame::presence_batch_event> own;
      for (const auto& news : restricted) {
        if (!news.is_hidden_from(viewer))
          continue;
        if (!own)
          own = event;
        std::erase_if(own->rows, [&news](const auto& row) {
          return row.user == news.row.user;
        });
      }
      return own;
    }
  };
  [[nodiscard]] std::vector<batch> due(mono_ms now) {
    std::vector<batch> result;
    while (!waiting_.empty() && waiting_.begin()->first <= now) {
      const auto [due, conv] = *waiting_.begin();
      waiting_.erase(waiting_.begin());
      const auto i = groups_.find(conv);
      if (i == groups_.end() || i->second.due != due
          || i->second.changes.empty())
        continue; // all subscribers have left in the meantime
      auto one = take(conv, i->second);
      if (!i->second.changes.empty())
        wait(conv, i->second, now);
      if (!one.who.empty())
        result.push_back(std::move(one));
    }
    return result;
  }

  /// Returns when to call `due` next, or nothing if no change is queued.
  [[nodiscard]] std::optional<mono_ms> next() const {
    return waiting_.empty() ? std::nullopt
                            : std::optional{waiting_.begin()->first};
  }

private:
  struct group {
    std::map<watcher, bool> watchers; // true: granted
    std::map<user_id, change> changes;
    mono_ms due = 0; // when `changes` is sent
    /// Until then, the node can receive one change of a member through another
    /// channel and miss the next. The first would later overwrite the status
    /// that the watcher has read.
    bool is_subscribed = false;
  };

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

  /// Builds the next batch of presence changes. Low user ids go first, because
  /// those members are on the first page of `conv.members`.
  batch take(const conv_id& conv, group& watched) {
    const auto rows_max
      = std::min(limits::presence_batch_max,
                 limits::presence_rows_per_second
                   * static_cast<std::size_t>(interval_of(watched)) / 1000
                   / watched.watchers.size());
    batch result{{conv, {}}, watchers_of(conv)};
    auto& rows = result.event.rows;
    while (!watched.changes.empty() && rows.size() < rows_max) {
      auto next = watched.changes.extract(watched.changes.begin());
      queued_.erase({next.key(), conv});
      rows.push_back(next.mapped().row);
      if (next.mapped().hidden_from)
        result.restricted.push_back(std::move(next.mapped()));
    }
    return result;
  }

  std::unordered_map<conv_id, group> groups_;
  std::unordered_map<watcher, std::vector<conv_id>> of_watcher_;
  std::set<std::pair<user_id, conv_id>> queued_; // indexes `changes` by user
  /// Groups with queued presence changes, ordered by due time.
  std::multimap<mono_ms, conv_id> waiting_;
};

} // namespace caucus
