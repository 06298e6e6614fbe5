// The presence actor: stores and publishes one user's presence.
#include "actors/presence/presence.hpp"

#include "actors/presence/presence_logic.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/blocks.hpp"
#include "actors/services/event_frames.hpp"
#include "actors/services/requests.hpp"
#include "model/limits.hpp"
#include "net/connection/frame_sink.hpp"
#include "support/invariant.hpp"

#include <algorithm>
#include <array>
#include <iterator>

namespace caucus {

namespace {

/// Publishes a user's presence to direct conversation partners, to users who
/// have the user as a contact, and to connections that watch the user or the
/// user's groups.
///
/// The shard spawns this actor on the user's first connection or command, or to
/// take a user offline who was online under the previous leader. The actor asks
/// the shard to stop it once the user is offline and the last-seen time is
/// stored. After a crash, the shard spawns a replacement with the same
/// connections.
class presence_state : actor_scoped {
public:
  static inline const char* name = "presence";

  presence_state(presence_actor::pointer self, services_ptr services,
                 const frame::presence_row& before, shard_actor shard,
                 log_term term)
    : self_(self), services_(std::move(services)), user_(before.user),
      shard_(std::move(shard)), origin_{shard_of(user_), term}, logic_(before),
      me_(std::make_shared<const std::vector<user_id>>(1, user_)) {}

  /// After a leader change or a crash, this actor's successor finishes its
  /// work.
  ~presence_state() {
    if (!logic_.is_settled())
      caf::anon_send(shard_, show_presence{user_});
  }
  presence_state(const presence_state&) = delete;
  presence_state& operator=(const presence_state&) = delete;

  presence_actor::behavior_type make_behavior() {
    read_choice();
    return {
      [this](const user_call& call) { return on_call(call); },
      [this](const profile_changed&) { return read_profile(); },
      [this](const show_presence& request) { return on_show(request); },
      [this](const connection_up& event) { on_up(event); },
      [this](const connection_down& event) { on_down(event); },
      [this](caf::flush_atom) { repeat_status(); },
      [this](caf::tick_atom) { on_tick(); },
    };
  }

private:
  using shared_users = std::shared_ptr<const std::vector<user_id>>;

  struct audience {
    shared_users users; // sorted; excludes `hidden`
    std::vector<conv_id> groups;
    std::vector<user_id> hidden;   // users excluded because of a block
    std::vector<user_id> contacts; // as in `user_update`
  };

  /// Loads the user's chosen status. `await` defers all other messages until
  /// then, so an invisible user never appears online, even briefly.
  void read_choice() {
    self_
      ->request(services_->actors.reader(), caf::infinite, read_users{{user_}})
      .await(
        [this](const std::vector<user_row>& found) {
          if (found.empty())
            return;
          refresh_cost_ = presence_units(found.front().conversations.all);
          logic_.recall(found.front(), services_->now());
          if (found.front().is_active)
            await_reconnect();
        },
        // Stop on error. The shard then starts a new presence actor.
        [this](const caf::error& why) { self_->quit(why); });
  }

  /// A user who was active under the previous leader may have lost the
  /// connection together with that node. Going offline at once would release
  /// the user's deferred push notifications before the client can reconnect.
  void await_reconnect() {
    reconnect_timer_ = self_->run_delayed(limits::away_delay, [this] {
      reconnect_timer_ = {};
      on_tick();
    });
  }

  /// Handles `presence.set`. The new status is committed before it is
  /// published, so a crash or failover cannot bring the old status back. Only
  /// the commit shows that it is unchanged, because this leader may be deposed.
  caf::result<frame::reply> on_call(const user_call& call) {
    ++handled_;
    const auto* op = get_if<frame::presence_set>(&call.op);
    if (op == nullptr || op->status == presence_status::offline)
      return caf::make_error(errc::bad_request);
    const auto status = op->status;
    logic_.begin_choice();
    const auto now = services_->now();
    auto promise = self_->make_response_promise<frame::reply>();
    commit(choose_status{user_, status, now}, false)
      .then([this, status, now,
             promise](const caf::expected<apply_result>& result) mutable {
        if (!result) {
          logic_.abort_choice();
          promise.deliver(caf::make_error(code_of(result)));
        } else if (!result->fresh && status == logic_.chosen()) {
          logic_.abort_choice();
          promise.deliver(frame::reply{frame::done{}});
        } else {
          apply_choice(status, now);
          promise.deliver(frame::with_units(frame::done{}, refresh_cost_));
        }
        leave_if_done();
      });
    return promise;
  }

  /// Loads and publishes a changed profile. `await` keeps profile updates in
  /// order. Responds afterwards, so that the caller retries if this actor
  /// stops.
  caf::result<frame::reply> read_profile() {
    ++handled_;
    auto to = self_->make_response_promise<frame::reply>();
    self_
      ->request(services_->actors.reader(), caf::infinite, read_users{{user_}})
      .await(
        [this, to](const std::vector<user_row>& found) mutable {
          if (found.empty())
            return to.deliver(caf::make_error(errc::user_not_found));
          auto profile = frame::profile_of(found.front());
          if (has_ended(profile.custom, services_->now()))
            profile.custom.reset();
          const auto units = presence_units(found.front().conversations.all);
          profile_replies_.emplace_back(to, frame::with_units(profile, units));
          profile_ = std::make_unique<delivery>(profile_frame(profile));
          refresh();
        },
        pass_error_to(to));
    return to;
  }

  void apply_choice(presence_status status, unix_ms when) {
    const bool must_save = logic_.commit_choice(status, when);
    report();
    if (must_save)
      save();
    if (logic_.must_announce())
      refresh();
    else if (logic_.own().status == presence_status::offline)
      notify_own_connections(
        {user_, status}); // may be connected though offline
  }

  void on_up(const connection_up& event) {
    ++handled_;
    check_invariant(
      event.user == user_,
      "a connection must register with its own user's presence actor");
    std::exchange(reconnect_timer_, {}).dispose();
    logic_.up(event.connection, services_->now(), event.is_active);
    update_away_timer();
    publish();
  }

  void on_down(const connection_down& event) {
    ++handled_;
    logic_.down(event.connection, services_->now());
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
    report(); // first, so that queries agree with the event
    if (logic_.must_notify_others()
        && services_->status.overload.is_active(mono_now(self_)))
      return postpone();
    save(); // so that a crash does not lose the last-seen time
    if (logic_.must_announce())
      refresh();
  }

  void on_tick() {
    if (!reconnect_timer_ && logic_.expire(services_->now()))
      publish();
    leave_if_done();
  }

  /// Makes a presence change visible to queries. The shard also keeps the
  /// change, to restart this actor after a crash.
  void report() {
    if (!logic_.update_report())
      return;
    services_->status.presence.update(logic_.reported(), self_->id());
    self_->send(shard_, presence_changed{logic_.reported(), logic_.stored()});
  }

  // -- publishing events ------------------------------------------------------

  /// Defers a presence broadcast under overload. Only the user's own
  /// connections are notified now; other users wait until the shard sends a
  /// `flush_atom`.
  void postpone() {
    announce_own();
    if (logic_.postpone())
      caf::anon_send(shard_, show_presence{user_});
  }

  void repeat_status() {
    ++handled_;
    if (logic_.hold_repeat())
      return;
    if (logic_.flush())
      save();
    if (logic_.must_announce())
      refresh();
  }

  void announce(const audience& receivers) {
    const auto shown = logic_.shown();
    check_invariant(std::ranges::none_of(receivers.hidden,
                                         [&](const user_id& user) {
                                           return std::ranges::binary_search(
                                             *receivers.users, user);
                                         }),
                    "blocked users must not receive presence updates");
    if (logic_.end_announcement())
      send_to_users(self_, services_->actors,
                    {.users = receivers.users,
                     .content = {presence_frame(shown)},
                     .by = origin_,
                     .about = {.row = shown,
                               .groups = receivers.groups,
                               .hidden_from = receivers.hidden,
                               .contacts = receivers.contacts}});
    announce_own();
  }

  /// Waits for an announcement in flight, whose recipients may be outdated.
  caf::result<frame::reply> on_show(const show_presence& request) {
    ++handled_;
    auto to = self_->make_response_promise<frame::reply>();
    if (logic_.is_announcing())
      waiting_viewers_.emplace_back(request, to);
    else
      show_to(request, to);
    return to;
  }

  void show_to(const show_presence& request,
               caf::typed_response_promise<frame::reply> to) {
    self_
      ->request(services_->actors.reader(), caf::infinite,
                read_hidden_users{user_, {request.viewer}})
      .await(
        [this, request, to](const std::vector<user_id>& hidden) mutable {
          if (request.viewer != user_)
            send_partial(event_for(request, hidden), request);
          else if (logic_.has_connections())
            notify_own_connections(logic_.own());
          if (request.viewer != user_ && profile_)
            repeat_profile(request, hidden);
          to.deliver(frame::reply{frame::done{}});
        },
        pass_error_to(to));
  }

  [[nodiscard]] fan_out event_for(const show_presence& request,
                                  const std::vector<user_id>& hidden) const {
    const auto shown = logic_.shown();
    if (request.group.value().empty())
      return presence_for(request.viewer, shown,
                          std::ranges::binary_search(hidden, request.viewer));
    return {.users = std::make_shared<const std::vector<user_id>>(),
            .content = {presence_frame(shown)},
            .about = {shown, {request.group}, hidden}};
  }

  /// The new audience may have read the profile before it changed, but was not
  /// yet in the user's lists.
  void repeat_profile(const show_presence& request,
                      const std::vector<user_id>& hidden) {
    if (services_->settings.cluster_version() < version_1_3
        || std::ranges::binary_search(hidden, request.viewer))
      return;
    auto event = event_for(request, hidden);
    event.content = *profile_;
    event.about.row = {user_};
    event.about.is_profile = true;
    send_partial(std::move(event), request);
  }

  /// Relays drop an event of an older term, and send its `request` again. Those
  /// of release 1.2 would only drop it.
  void send_partial(fan_out event, const show_presence& request) {
    if (services_->settings.cluster_version() >= version_1_3) {
      event.by = origin_;
      event.about.partial = request;
    }
    send_to_users(self_, services_->actors, event);
  }

  void announce_own() {
    if (logic_.take_own_change())
      notify_own_connections(logic_.own());
  }

  void announce_profile(const audience& receivers) {
    if (profile_replies_.empty())
      return;
    user_update about{{user_}, receivers.groups, receivers.hidden};
    about.is_profile = true;
    about.contacts = receivers.contacts;
    send_to_users(self_, services_->actors,
                  {.users = receivers.users,
                   .content = *profile_,
                   .by = origin_,
                   .about = about});
    send_to_users(self_, services_->actors,
                  {.users = me_, .content = *profile_, .by = origin_});
    for (auto& [to, reply] : std::exchange(profile_replies_, {}))
      to.deliver(std::move(reply));
  }

  void notify_own_connections(const frame::presence_row& row) {
    send_partial({.users = me_,
                  .content = {presence_frame(row), row.status},
                  .by = origin_},
                 {user_, user_});
  }

  // -- storage and shutdown ---------------------------------------------------

  /// Commits only in this actor's term. A later leader has its own presence
  /// actor, which would not learn of the change.
  task<apply_result> commit(const command& change, bool can_wait) {
    auto proposal = make_proposal(origin_.shard, change);
    proposal.term = origin_.term;
    proposal.can_wait = can_wait;
    return require_applied(
      ask(self_, services_->actors.router, std::move(proposal)));
  }

  /// Stores the status, activity and last-seen time, for queries and for the
  /// next leader. An invisible user's last-seen time is the time of becoming
  /// invisible.
  void save() {
    const auto row = logic_.begin_save();
    if (!row)
      return;
    report();
    commit(set_last_seen{user_, row->last_seen_ms, row->status, row->is_active},
           true)
      .then([this](const caf::expected<apply_result>& result) {
        const bool is_done = result || code_of(result) == errc::user_not_found;
        logic_.end_save(is_done);
        if (!is_done)
          save_later();
        report();
        leave_if_done();
      });
  }

  /// Retries a failed write. Push notifications are held back for as long as
  /// the stored state shows the user as active.
  void save_later() {
    save_timer_.dispose();
    save_timer_ = self_->run_delayed(limits::away_delay, [this] { save(); });
  }

  void leave_if_done() {
    if (logic_.may_stop())
      self_->send(shard_, presence_changed{logic_.shown(), logic_.stored(),
                                           true, handled_});
  }

  // -- loading the recipients -------------------------------------------------

  /// Loads the recipients of a presence update from the user's own shard and
  /// notifies them. The list is reloaded each time to include new
  /// conversations, which is affordable because a status seldom changes.
  void refresh() {
    if (!logic_.begin_announcement())
      return; // the announcement in flight will send the latest status
    tell_audience().then([this](const caf::expected<void>& result) {
      if (!result) // the shard actor will start a replacement
        self_->quit(result.error());
    });
  }

  task<> tell_audience() {
    const auto reader = services_->actors.reader();
    const auto memberships = AWAIT(read_conversations());
    auto users = AWAIT(ask(self_, reader, read_watchers{user_}));
    audience receivers;
    // Read the list of blocked and blocking users last, so that a block added
    // during the other reads is respected.
    receivers.hidden = AWAIT(ask(self_, reader, read_hidden_users{user_}));
    std::vector<user_id> peers;
    for (const auto& membership : memberships)
      if (membership.kind == conv_kind::group)
        receivers.groups.push_back(membership.conv);
      else if (!membership.peer.value().empty())
        peers.push_back(membership.peer);
    users.insert(users.end(), peers.begin(), peers.end());
    receivers.users = others(std::move(users), receivers.hidden);
    if (services_->settings.cluster_version() >= version_1_3)
      std::ranges::set_difference(*receivers.users,
                                  sorted_unique(std::move(peers)),
                                  std::back_inserter(receivers.contacts));
    refresh_cost_ = presence_units(memberships.size(), receivers.hidden.size());
    announce(receivers);
    announce_profile(receivers);
    for (const auto& [request, to] : std::exchange(waiting_viewers_, {}))
      show_to(request, to);
    leave_if_done();
  }

  /// Reads the user's conversations, which are sorted by id, and so by the
  /// prefix for their kind (`a:`, `d:`, `g:`). After a full page of results,
  /// skips to the next prefix, so that one kind of conversation cannot crowd
  /// out the others.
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

  /// Sorts and deduplicates `found`, removes this user and `hidden`, and
  /// truncates the result to `limits::presence_peers_max`.
  [[nodiscard]] shared_users others(std::vector<user_id> found,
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
  shared_users me_;
  std::unique_ptr<delivery> profile_; // null unless it has changed
  std::vector<
    std::pair<caf::typed_response_promise<frame::reply>, frame::reply>>
    profile_replies_;
  /// Bounded by the outbox workers' windows.
  std::vector<
    std::pair<show_presence, caf::typed_response_promise<frame::reply>>>
    waiting_viewers_;
  caf::disposable away_timer_;
  caf::disposable reconnect_timer_;
  caf::disposable save_timer_;
  std::uint32_t refresh_cost_ = 0; // the estimated rate-limit cost of `refresh`
  std::uint64_t handled_ = 0;      // messages received from the shard
};

} // namespace

presence_actor spawn_presence(caf::actor_system& system, services_ptr services,
                              const frame::presence_row& before,
                              shard_actor shard, log_term term) {
  return system.spawn<presence_actor::stateful_impl<presence_state>>(
    std::move(services), before, std::move(shard), term);
}

} // namespace caucus
