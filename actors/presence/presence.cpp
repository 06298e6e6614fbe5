// The actor of one user who is online.
#include "actors/presence/presence.hpp"

#include "actors/presence/presence_logic.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/event_frames.hpp"
#include "actors/services/requests.hpp"
#include "model/limits.hpp"
#include "net/session/frame_sink.hpp"
#include "support/invariant.hpp"

#include <algorithm>
#include <array>
#include <optional>

namespace caucus {

namespace {

/// Tells a user's presence to its partners in direct conversations, to those
/// who have it as a contact, and to the sessions that watch it or its groups.
///
/// The shard starts this actor at the user's first session or command, or to
/// take a user offline who was online under the last leader. The actor ends, if
/// the shard agrees, when the user is offline and the last-seen time is on
/// disk. If it crashes, the shard starts a new one with the same sessions.
class presence_state : actor_scoped {
public:
  static inline const char* name = "presence";

  presence_state(presence_actor::pointer self, services_ptr services,
                 const frame::presence_row& before, shard_actor shard,
                 log_term term)
    : self_(self), services_(std::move(services)), user_(before.user),
      shard_(std::move(shard)), origin_{shard_of(user_), term}, logic_(before),
      me_(std::make_shared<const std::vector<user_id>>(1, user_)),
      reported_(logic_.shown()), announced_(reported_.status),
      announced_own_(before.status), saved_(before.status) {}

  presence_actor::behavior_type make_behavior() {
    read_choice();
    return {
      [this](const user_call& call) { return on_call(call); },
      [this](const profile_changed&) { return read_profile(); },
      [this](const session_up& session) { on_up(session); },
      [this](const session_down& session) { on_down(session); },
      [this](caf::flush_atom) { repeat_status(); },
      [this](caf::tick_atom) { on_tick(); },
    };
  }

private:
  using people = std::shared_ptr<const std::vector<user_id>>;

  struct audience {
    people users; // sorted; without `hidden`
    std::vector<conv_id> groups;
    std::vector<user_id> hidden; // by a block
  };

  /// Uses `await`: other messages wait until the answer is there. So an
  /// invisible user is not visible even for a moment.
  void read_choice() {
    self_
      ->request(services_->actors.reader(), caf::infinite, read_users{{user_}})
      .await(
        [this](const std::vector<user_row>& found) {
          if (found.empty())
            return;
          price_ = presence_units(found.front().conversations.all);
          wanted_ = found.front().chosen;
          saved_active_ = found.front().is_active;
          logic_.recall(found.front(), services_->now());
          if (announced_own_ == presence_status::away) // perhaps not by choice
            announced_own_ = wanted_;
        },
        // The shard starts a new actor.
        [this](const caf::error& why) { self_->quit(why); });
  }

  /// A new status is on disk before anyone sees it, so that no crash and no
  /// change of leaders can bring back the old one. A client may repeat its
  /// status often, so only a different one is written.
  caf::result<frame::reply> on_call(const user_call& call) {
    ++handled_;
    const auto* op = std::get_if<frame::presence_set>(&call.op);
    if (op == nullptr || op->status == presence_status::offline)
      return caf::make_error(errc::bad_request);
    const auto status = op->status;
    if (std::exchange(wanted_, status) == status && choosing_ == 0)
      return frame::reply{frame::done{}};
    const auto now = services_->now();
    auto promise = self_->make_response_promise<frame::reply>();
    ++choosing_;
    ++saving_;
    propose_command(
      self_, services_->actors, shard_of(user_),
      choose_status{user_, status, now},
      [this, status, now, promise](const apply_result& result) mutable {
        --choosing_;
        --saving_;
        if (result.error == errc::none) {
          apply_choice(status, now);
          promise.deliver(frame::with_units(frame::done{}, price_));
        } else {
          wanted_ = presence_status::offline;
          promise.deliver(caf::make_error(result.error));
        }
        leave_if_done();
      });
    return promise;
  }

  /// Uses `await`, so that an older profile never overtakes a newer one.
  caf::result<frame::reply> read_profile() {
    ++handled_;
    auto to = self_->make_response_promise<frame::reply>();
    self_
      ->request(services_->actors.reader(), caf::infinite, read_users{{user_}})
      .await(
        [this, to](const std::vector<user_row>& found) mutable {
          if (found.empty())
            return to.deliver(caf::make_error(errc::user_not_found));
          const auto profile = frame::profile_of(found.front());
          to.deliver(frame::with_units(
            profile, presence_units(found.front().conversations.all)));
          new_profile_ = std::make_unique<delivery>(profile_frame(profile));
          refresh();
        },
        pass_error_to(to));
    return to;
  }

  void apply_choice(presence_status status, unix_ms when) {
    logic_.choose(status, when);
    report();
    if (saved_ && saved_ != presence_status::offline) {
      saved_ = status; // the choice has replaced an automatic `away`
      if (saving_ > choosing_)
        saved_.reset(); // an older status follows it in the log
      save();
    }
    if (must_announce())
      refresh();
    else if (logic_.own().status == presence_status::offline)
      tell_own_sessions({user_, status}); // quiet sessions are not online
  }

  void on_up(const session_up& session) {
    ++handled_;
    // The last leader may have announced `offline`, and failed to store it.
    if (!session.again && !logic_.had_session()
        && logic_.shown().status != presence_status::offline)
      announced_.reset();
    check_invariant(
      session.user == user_,
      "a connection registers with its own user's presence actor");
    logic_.up(session.session, services_->now(), session.is_active);
    update_away_timer();
    leaving_ = false;
    // Another device may have chosen it since this session's `hello` was read.
    if (!session.again && logic_.own().status != presence_status::online)
      announced_own_.reset();
    publish();
  }

  void on_down(const session_down& session) {
    ++handled_;
    logic_.down(session.session, services_->now());
    update_away_timer();
    report();
  }

  void update_away_timer() {
    if (!logic_.is_going_away())
      std::exchange(away_timer_, {}).dispose();
    else if (!away_timer_)
      away_timer_ = self_->run_delayed(limits::away_delay, [this] {
        away_timer_ = {};
        logic_.go_away(services_->now());
        publish();
      });
  }

  void publish() {
    report(); // before others are told: if they ask the shard, it must agree
    if (!postpone_under_overload())
      save_and_announce();
  }

  void on_tick() {
    if (logic_.has_sessions())
      return;
    leaving_ = true;
    if (logic_.expire(services_->now()))
      publish();
    leave_if_done();
  }

  /// Tells the shard what others see, because it answers their queries.
  void report() {
    auto row = logic_.shown();
    check_invariant(0 <= choosing_ && choosing_ <= saving_,
                    "each status write finishes once");
    check_invariant(!logic_.has_sessions()
                      || logic_.stored() != presence_status::offline,
                    "a connected user is not offline");
    row.is_active = saved_active_ && saved_ && saving_ == choosing_;
    const auto stored = logic_.stored();
    if (row.status == reported_.status && stored == stored_
        && row.is_active == reported_.is_active
        && row.last_seen_ms == reported_.last_seen_ms)
      return;
    // A query may see this status, even if the old one is back before
    // `announce`.
    if (row.status != reported_.status)
      announced_.reset();
    reported_ = row;
    stored_ = stored;
    self_->send(shard_, presence_changed{std::move(row), stored});
  }

  // -- telling others ---------------------------------------------------------

  [[nodiscard]] bool must_announce() const {
    return announced_ != logic_.shown().status
           || announced_own_ != logic_.own().status;
  }

  void save_and_announce() {
    save(); // so that a crash does not lose the last-seen time
    if (must_announce())
      refresh();
  }

  /// True: others get the newest status only when the shard sends a flush. The
  /// disk keeps the old one too, so that a new leader would announce the
  /// change.
  bool postpone_under_overload() {
    if (announced_ == logic_.shown().status
        || !services_->status.overload.is_active(mono_now(self_)))
      return false;
    announce_own();
    saved_.reset();
    if (!std::exchange(is_postponed_, true))
      self_->send(shard_, presence_changed{.row = reported_,
                                           .stored = logic_.stored(),
                                           .is_postponed = true});
    return true;
  }

  void repeat_status() {
    ++handled_;
    if (std::exchange(is_postponed_, false))
      return save_and_announce();
    if (logic_.may_repeat(services_->now()))
      announced_.reset();
    if (logic_.has_sessions())
      announced_own_.reset();
    if (must_announce())
      refresh();
  }

  void announce(const audience& receivers) {
    const auto shown = logic_.shown();
    check_invariant(logic_.own().status != presence_status::invisible
                      || shown.status == presence_status::offline,
                    "others see an invisible user as offline");
    check_invariant(std::ranges::none_of(receivers.hidden,
                                         [&](const user_id& user) {
                                           return std::ranges::binary_search(
                                             *receivers.users, user);
                                         }),
                    "blocked users receive no presence updates");
    if (std::exchange(announced_, shown.status) != shown.status)
      send_to_users(self_, services_->actors,
                    {.users = receivers.users,
                     .content = {presence_frame(shown)},
                     .by = origin_,
                     .about = {shown, receivers.groups, receivers.hidden}});
    announce_own();
  }

  void announce_own() {
    const auto own = logic_.own();
    if (std::exchange(announced_own_, own.status) != own.status)
      tell_own_sessions(own);
  }

  void announce_profile(const audience& receivers) {
    const auto profile = std::move(new_profile_);
    if (!profile)
      return;
    user_update about{{user_}, receivers.groups, receivers.hidden};
    about.is_profile = true;
    send_to_users(self_, services_->actors,
                  {.users = receivers.users,
                   .content = *profile,
                   .by = origin_,
                   .about = about});
    send_to_users(self_, services_->actors,
                  {.users = me_, .content = *profile, .by = origin_});
  }

  void tell_own_sessions(const frame::presence_row& row) {
    send_to_users(self_, services_->actors,
                  {.users = me_,
                   .content = {presence_frame(row), row.status},
                   .by = origin_});
  }

  // -- the end ----------------------------------------------------------------

  /// Writes whether the user is online and active, and when it was last seen,
  /// for others and for a new leader. An invisible user was last seen when it
  /// hid.
  void save() {
    const auto status = logic_.stored();
    const bool is_active
      = logic_.is_active()
        && services_->settings.cluster_version() >= version_1_0;
    if (saved_ == status && saved_active_ == is_active)
      return;
    saved_ = status;
    saved_active_ = is_active;
    ++saving_;
    report();
    propose_command(
      self_, services_->actors, shard_of(user_),
      set_last_seen{user_, logic_.own().last_seen_ms, status, is_active},
      [this](const apply_result& result) {
        if (result.error != errc::none && result.error != errc::user_not_found)
          save_later();
        --saving_;
        report();
        leave_if_done();
      });
  }

  /// Pushes would wait for as long as the disk says that the user is active.
  void save_later() {
    saved_.reset();
    save_timer_.dispose();
    save_timer_ = self_->run_delayed(limits::away_delay, [this] { save(); });
  }

  void leave_if_done() {
    check_invariant(!leaving_ || !logic_.has_sessions(),
                    "a presence actor stops only when it has no connections");
    if (leaving_ && !loading_ && !saving_ && saved_ && !is_postponed_)
      self_->send(shard_, presence_changed{logic_.shown(), logic_.stored(),
                                           true, handled_});
  }

  // -- who must be told -------------------------------------------------------
  // All of this is in the tables of the user's own shard.

  /// Finds out who must be told, then tells them. It reads the lists each time,
  /// to know new conversations. That is cheap: a status seldom changes.
  void refresh() {
    if (std::exchange(loading_, true))
      return; // already loading: it will tell the newest status
    tell_audience().then([this](const caf::expected<void>& result) {
      if (!result) // the shard starts a new actor
        self_->quit(result.error());
    });
  }

  task<> tell_audience() {
    const auto reader = services_->actors.reader();
    const auto memberships = AWAIT(read_conversations());
    auto users = AWAIT(ask(self_, reader, read_watchers{user_}));
    audience receivers;
    // Comes last, so that no block begins between this and the announcement.
    receivers.hidden = AWAIT(ask(self_, reader, read_hidden_users{user_}));
    for (const auto& membership : memberships)
      if (membership.kind == conv_kind::group)
        receivers.groups.push_back(membership.conv);
      else if (!membership.peer.value().empty())
        users.push_back(membership.peer);
    receivers.users = others(std::move(users), receivers.hidden);
    check_invariant(loading_, "one presence announcement is in flight");
    loading_ = false;
    price_ = presence_units(memberships.size(), receivers.hidden.size());
    announce(receivers);
    announce_profile(receivers);
    leave_if_done();
  }

  /// The list is ordered by id: `a:`, `d:`, `g:`. After a full page, this skips
  /// to the next prefix, so that no kind crowds out another.
  task<std::vector<membership_row>> read_conversations() {
    static constexpr std::array<const char*, 3> starts{"", "d:", "g:"};
    read_memberships query{user_, {}, limits::presence_peers_max};
    std::vector<membership_row> found;
    for (const char* start : starts) {
      query.after = std::max(query.after, std::string{start});
      const auto page = AWAIT(ask(self_, services_->actors.reader(), query));
      found.insert(found.end(), page.begin(), page.end());
      if (page.size() < query.limit)
        break;
      query.after = page.back().conv.value();
    }
    co_return found;
  }

  /// Sorted, without duplicates, the user and `hidden`, at most
  /// limits::presence_peers_max.
  [[nodiscard]] people others(std::vector<user_id> found,
                              const std::vector<user_id>& hidden) const {
    found = sorted_unique(std::move(found));
    std::erase_if(found, [&](const user_id& user) {
      return user == user_ || std::ranges::binary_search(hidden, user);
    });
    if (found.size() > limits::presence_peers_max)
      found.resize(limits::presence_peers_max);
    return std::make_shared<const std::vector<user_id>>(std::move(found));
  }

  presence_actor::pointer self_;
  services_ptr services_;
  user_id user_;
  shard_actor shard_;
  frame_origin origin_;
  presence_logic logic_;
  people me_;
  frame::presence_row reported_;                      // to the shard
  presence_status stored_ = presence_status::offline; // to the shard too
  std::optional<presence_status> announced_;     // to others; empty: unsure
  std::optional<presence_status> announced_own_; // to the user itself
  std::optional<presence_status> saved_;         // on disk; empty: outdated
  std::unique_ptr<delivery> new_profile_;        // not announced yet
  caf::disposable away_timer_;
  caf::disposable save_timer_;
  bool saved_active_ = false;
  bool loading_ = false;
  bool is_postponed_ = false;
  std::uint32_t price_ = 0; // of `refresh`, as far as the user's list is known
  /// The status proposed last. `offline`: what is on disk is unknown.
  presence_status wanted_ = presence_status::online;
  int choosing_ = 0; // proposals of a status under way
  int saving_ = 0;   // all proposals under way
  bool leaving_ = false;
  std::uint64_t handled_ = 0; // all calls so far
};

} // namespace

presence_actor spawn_presence(caf::actor_system& system, services_ptr services,
                              const frame::presence_row& before,
                              shard_actor shard, log_term term) {
  return system.spawn<presence_actor::stateful_impl<presence_state>>(
    std::move(services), before, std::move(shard), term);
}

} // namespace caucus
