// Which users of a shard have sessions, what others see of them, and which
// presence actor each one has.
#pragma once

#include "model/frames/frame.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <deque>
#include <unordered_map>

namespace caucus {

/// The shard's own list of who is connected, and to which node. It survives a
/// presence actor that crashes, so that the next one starts with the same
/// sessions. Not thread safe. `Handle` can be any type of value.
template <class Handle>
class presence_table {
public:
  using child_id = std::uint64_t;

  struct session {
    session_id id{};
    node_id node{};
    /// The node became unreachable: the session may be gone.
    bool doubted = false;
    bool again = false; // as in `session_up`
    std::optional<bool> is_active{};
  };

  struct entry {
    Handle handle{};
    child_id id = 0; // 0: the user has no presence actor
    std::uint64_t forwarded = 0;
    std::vector<session> sessions{};
    /// What others see. `user` is empty until the presence actor reports it.
    frame::presence_row row{};
    /// As `user_row::status`. A new actor starts with it.
    presence_status stored = presence_status::offline;
    mono_ms quiet_since = 0;

    [[nodiscard]] bool alive() const noexcept { return id != 0; }
  };

  entry& of(const user_id& user) { return entries_[user]; }

  entry* find(const user_id& user) {
    const auto i = entries_.find(user);
    return i == entries_.end() ? nullptr : &i->second;
  }

  /// A session began or was reported again. `again` counts for new ones only.
  entry& up(const user_id& user, session_id id, node_id node, bool again,
            std::optional<bool> is_active = {}) {
    auto& x = entries_[user];
    auto& all = x.sessions;
    const auto i = std::ranges::find(all, id, &session::id);
    if (i == all.end())
      all.push_back({id, node, false, again, is_active});
    else
      *i = {id, node, false, i->again, is_active};
    return x;
  }

  /// A session ended. Null if the user is unknown. Call `settle` afterwards.
  entry* down(const user_id& user, session_id id) {
    auto* x = find(user);
    if (x != nullptr)
      std::erase_if(x->sessions, [&](const auto& s) { return s.id == id; });
    return x;
  }

  void spawned(const user_id& user, Handle handle, child_id id) {
    auto& x = entries_[user];
    x.handle = std::move(handle);
    x.id = id;
    x.forwarded = 0;
    by_id_[id] = user;
  }

  /// Call this after each call to the user's actor. A user without a session is
  /// then due for a tick after the linger. Without an actor it is forgotten.
  void settle(const user_id& user, mono_ms now) {
    const auto i = entries_.find(user);
    if (i == entries_.end() || !i->second.sessions.empty())
      return;
    if (!i->second.alive()) {
      // Shown as online: the next `each_orphan` or `each_gone` ends that.
      if (i->second.stored == presence_status::offline)
        entries_.erase(i);
      return;
    }
    i->second.quiet_since = now;
    quiet_.emplace_back(now, user);
  }

  /// Calls `f(handle)` for actors of users without a session, once per
  /// `settle`, if the last `settle` was at least `span` ms ago.
  template <class F>
  void each_due(mono_ms now, mono_ms span, F f) {
    while (!quiet_.empty() && now - quiet_.front().first >= span) {
      const auto [since, user] = std::move(quiet_.front());
      quiet_.pop_front();
      const auto* x = find(user);
      if (x != nullptr && x->alive() && x->sessions.empty()
          && x->quiet_since == since)
        f(x->handle);
    }
  }

  /// Stores an actor's report. False if the actor was replaced.
  bool changed(child_id id, const frame::presence_row& row,
               presence_status stored) {
    const auto i = by_id_.find(id);
    if (i == by_id_.end())
      return false;
    auto& x = entries_[i->second];
    x.row = row;
    x.stored = stored;
    return true;
  }

  /// Whether the actor may end after `handled` calls. If so, forgets the user.
  bool release(child_id id, std::uint64_t handled) {
    const auto i = by_id_.find(id);
    if (i == by_id_.end())
      return false;
    const auto* x = find(i->second);
    if (x->forwarded != handled || !x->sessions.empty())
      return false;
    entries_.erase(i->second);
    by_id_.erase(i);
    return true;
  }

  /// An actor has crashed. Others see the same presence for now. A user with
  /// sessions gets a new actor at the next `each_orphan`.
  void fallen(child_id id) {
    const auto i = by_id_.find(id);
    if (i == by_id_.end())
      return;
    const auto user = i->second;
    by_id_.erase(i);
    auto& x = entries_[user];
    x.handle = Handle{};
    x.id = 0;
    if (x.sessions.empty())
      entries_.erase(user);
    else
      orphans_.push_back(user);
  }

  /// Calls `f(user)` for users with sessions whose actor has crashed.
  template <class F>
  void each_orphan(F f) {
    for (const auto& user : std::exchange(orphans_, {})) {
      const auto* x = find(user);
      if (x != nullptr && !x->alive())
        f(user);
    }
  }

  // -- users of the last leader ----------------------------------------------

  /// The user was online under the last leader. Others see it as online until
  /// all nodes have reported their sessions.
  void remember(const frame::presence_row& row, presence_status stored) {
    auto& x = entries_[row.user];
    x.row = row;
    x.stored = stored;
    remembered_.push_back(row.user);
  }

  /// All nodes have reported: calls `f(user)` for at most `limit` remembered
  /// users without a session. Returns whether there may be more.
  template <class F>
  bool each_gone(std::size_t limit, F f) {
    while (!remembered_.empty() && limit > 0) {
      const auto user = std::move(remembered_.back());
      remembered_.pop_back();
      const auto* x = find(user);
      if (x == nullptr || x->alive() || !x->sessions.empty())
        continue;
      --limit;
      f(user);
    }
    return !remembered_.empty();
  }

  // -- nodes -----------------------------------------------------------------

  /// The node cannot be reached: its sessions may be gone.
  void doubt(node_id node) {
    for (auto& [user, x] : entries_)
      for (auto& s : x.sessions)
        s.doubted = s.doubted || s.node == node;
  }

  /// Calls `f(user, session)` for the sessions of `node` that it has not
  /// reported again since `doubt`. `f` must remove them.
  template <class F>
  void each_doubted(node_id node, F f) const {
    std::vector<std::pair<user_id, session_id>> gone;
    for (const auto& [user, x] : entries_)
      for (const auto& s : x.sessions)
        if (s.node == node && s.doubted)
          gone.emplace_back(user, s.id);
    for (const auto& [user, id] : gone)
      f(user, id);
  }

  /// Drops everything, calling `f(handle)` for each actor.
  template <class F>
  void clear(F f) {
    for (const auto& [id, user] : by_id_)
      f(entries_[user].handle);
    by_id_.clear();
    entries_.clear();
    quiet_.clear();
    orphans_.clear();
    remembered_.clear();
  }

  [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }

private:
  std::unordered_map<user_id, entry> entries_;
  std::unordered_map<child_id, user_id> by_id_;
  std::deque<std::pair<mono_ms, user_id>> quiet_; // rising times
  std::vector<user_id> orphans_;
  std::vector<user_id> remembered_;
};

} // namespace caucus
