// Computes a user's presence from its sessions and the status that it chose.
#pragma once

#include "model/frames/frame.hpp"
#include "model/ids.hpp"
#include "model/limits/presence.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <set>

namespace caucus {

/// A user is online from its first session until limits::presence_linger after
/// its last one. Its own sessions see the status that it chose. To others an
/// invisible user is offline, and was last seen when it became invisible. The
/// caller reports events and passes the time.
class presence_logic {
public:
  /// Continues from the last leader, or from an actor that crashed. `before`
  /// has the status that the user chose, or `offline` if it was not online.
  explicit presence_logic(const frame::presence_row& before)
    : user_(before.user), online_(before.status != presence_status::offline),
      seen_ms_(before.last_seen_ms) {
    if (online_)
      chosen_ = before.status;
  }

  void up(session_id session, unix_ms now) {
    if (!sessions_.insert(session).second)
      return;
    online_ = had_session_ = true;
    if (visible())
      seen_ms_ = now;
  }

  void down(session_id session, unix_ms now) {
    if (sessions_.erase(session) > 0 && visible())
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
    return {user_, visible() ? chosen_ : presence_status::offline, seen_ms_};
  }

  /// Whether others may hear `shown` again. Repeating an old `offline` would
  /// reveal that an invisible user has done something.
  [[nodiscard]] bool may_repeat(unix_ms now) const noexcept {
    return visible()
           || now - seen_ms_ <= in_ms(limits::presence_repeat_age_max);
  }

private:
  [[nodiscard]] bool visible() const noexcept {
    return online_ && chosen_ != presence_status::invisible;
  }

  user_id user_;
  std::set<session_id> sessions_;
  presence_status chosen_ = presence_status::online;
  bool online_ = false;
  bool had_session_ = false; // as far as this actor knows
  /// Stays the same while the user is invisible: a change would reveal it.
  unix_ms seen_ms_ = 0;
};

} // namespace caucus
