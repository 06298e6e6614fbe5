// Computes a user's presence from its sessions and the status that it chose.
#pragma once

#include "model/frames/frame.hpp"
#include "model/ids.hpp"
#include "model/limits/presence.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>

namespace caucus {

/// A user is online from its first session until limits::presence_linger after
/// its last one. Its own sessions see the status that it chose. To others an
/// invisible user is offline, and was last seen when it became invisible. The
/// caller reports events and passes the time.
class presence_logic {
public:
  /// Continues from the last leader, or from an actor that crashed. `before`
  /// has their `stored` status.
  explicit presence_logic(const frame::presence_row& before)
    : user_(before.user), online_(before.status != presence_status::offline),
      seen_ms_(before.last_seen_ms) {
    if (online_)
      chosen_ = before.status;
    is_away_ = before.status == presence_status::away;
  }

  /// A session has begun, or says whether it is active.
  void up(session_id session, unix_ms now, std::optional<bool> is_active = {}) {
    const bool is_new = sessions_.insert_or_assign(session, is_active).second;
    const auto before = stored();
    is_away_ = (is_away_ || !online_) && are_all_inactive();
    is_active_ |= is_active == true;
    online_ = had_session_ = true;
    if (visible() && (is_new || stored() != before))
      seen_ms_ = now;
  }

  void down(session_id session, unix_ms now) {
    if (sessions_.erase(session) > 0 && visible())
      seen_ms_ = now;
  }

  /// If this holds for limits::away_delay, call `go_away`.
  [[nodiscard]] bool is_going_away() const {
    return has_sessions() && count_sessions(true) == 0
           && (is_active_ || is_away_ != are_all_inactive());
  }

  void go_away(unix_ms now) {
    is_active_ = false;
    is_away_ = are_all_inactive();
    if (visible())
      seen_ms_ = now;
  }

  void choose(presence_status status, unix_ms now) {
    const bool before = visible();
    chosen_ = status;
    if (visible() != before)
      seen_ms_ = now; // became invisible, or visible again
  }

  /// Takes over the row on disk. Call this first: the user may be invisible.
  void recall(const user_row& row, unix_ms now) {
    seen_ms_ = std::max(seen_ms_, row.last_seen_ms);
    is_active_ = row.is_active;
    choose(row.chosen, now);
  }

  /// The linger after the last call is over. Returns true if this has taken the
  /// user offline.
  bool expire(unix_ms now) {
    if (has_sessions())
      return false;
    // The user was online under the last leader. Nobody saw when it left.
    if (!had_session_ && visible())
      seen_ms_ = now;
    is_active_ = false;
    return std::exchange(online_, false);
  }

  [[nodiscard]] bool has_sessions() const noexcept {
    return !sessions_.empty();
  }

  [[nodiscard]] bool had_session() const noexcept { return had_session_; }

  /// What the user's own sessions see.
  [[nodiscard]] frame::presence_row own() const {
    return {user_, online_ ? chosen_ : presence_status::offline, seen_ms_};
  }

  /// What others see.
  [[nodiscard]] frame::presence_row shown() const {
    return {user_, visible() ? stored() : presence_status::offline, seen_ms_};
  }

  [[nodiscard]] bool is_active() const noexcept { return is_active_; }

  /// What a successor must know: see `user_row::status`.
  [[nodiscard]] presence_status stored() const {
    if (!online_)
      return presence_status::offline;
    return is_away_ && chosen_ == presence_status::online
             ? presence_status::away
             : chosen_;
  }

  /// Whether others may hear `shown` again. Repeating an old `offline` would
  /// reveal that an invisible user has done something.
  [[nodiscard]] bool may_repeat(unix_ms now) const noexcept {
    return visible()
           || now - seen_ms_ <= in_ms(limits::presence_repeat_age_max);
  }

private:
  [[nodiscard]] std::size_t count_sessions(bool is_active) const {
    return static_cast<std::size_t>(
      std::ranges::count(std::views::values(sessions_), is_active));
  }

  /// A client that does not say may have a person in front of it.
  [[nodiscard]] bool are_all_inactive() const {
    return count_sessions(false) == sessions_.size();
  }

  [[nodiscard]] bool visible() const noexcept {
    return online_ && chosen_ != presence_status::invisible;
  }

  user_id user_;
  std::map<session_id, std::optional<bool>> sessions_; // whether each is active
  presence_status chosen_ = presence_status::online;
  bool online_ = false;
  bool is_active_ = false;
  bool is_away_ = false;     // for lack of an active session
  bool had_session_ = false; // as far as this actor knows
  /// Stays the same while the user is invisible: a change would reveal it.
  unix_ms seen_ms_ = 0;
};

} // namespace caucus
