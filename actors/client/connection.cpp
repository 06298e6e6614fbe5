// The actor of one client's connection: checks what the client may do, and
// finds the owner of each command.
#include "actors/client/connection.hpp"

#include "actors/client/back_end_commands.hpp"
#include "actors/client/client_session.hpp"
#include "actors/client/command_cost.hpp"
#include "actors/client/privileges.hpp"
#include "actors/event_frames.hpp"
#include "actors/type_ids.hpp"
#include "model/limits.hpp"
#include "net/frame_codec.hpp"
#include "net/outbox.hpp"

#include <algorithm>
#include <iterator>
#include <unordered_set>

namespace caucus {

namespace {

/// One client: who it is, and which of its commands are under way. Kept small,
/// because a node holds a hundred thousand of these, most of them idle. Lives
/// on the socket's I/O thread until the socket closes.
///
/// Answers each command that has a `rid` exactly once while the socket is open.
/// Commands to one conversation arrive there in the order of the frames.
class connection_state : private client_session {
public:
  static inline const char* name = "connection";

  connection_state(connection_actor::pointer self,
                   std::shared_ptr<const connection_world> world,
                   std::shared_ptr<net::outbox> out)
    : client_session(self, std::move(world), std::move(out)) {}

  ~connection_state() override {
    // The actor ended before its socket did: the client must not wait.
    if (out_)
      out_->close(net::close_code::internal);
  }

  connection_actor::behavior_type make_behavior() {
    self_->send(world_->relay, caf::open_atom_v, connection_actor{self_});
    return {
      [this](const frame_in& frame) { on_frame(frame); },
      [this](const delivery& delivery) { on_delivery(delivery); },
      [this](const session_greeting& greeting) { on_greeting(greeting); },
      [this](const go_away& request) { on_go_away(request); },
      [this](caf::tick_atom) { wake(); },
      [this](const revoke_sessions& revocation) { on_revoke(revocation); },
      [this](const announce_sessions&) { recheck_token(); },
      [this](const socket_closed&) { on_socket_closed(); },
    };
  }

private:
  /// The users for whom a service acts.
  struct deputy {
    std::unordered_set<user_id> known;  // these exist: users are never deleted
    bool is_asking = false;             // checks whether a user exists
    std::vector<frame::command> behind; // came in the meantime
  };

  void on_frame(const frame_in& input) {
    for (auto& item : net::decode_frame(input.text)) {
      if (closing_)
        return; // an earlier command has closed the connection
      if (auto* bad = std::get_if<frame::bad_command>(&item))
        reject(*bad);
      else
        run(std::move(std::get<frame::command>(item)));
    }
  }

  void on_delivery(const delivery& delivery) {
    if (delivery.own != presence_status::offline)
      status_ = delivery.own;
    if (out_)
      out_->push(delivery.outgoing);
  }

  void on_greeting(const session_greeting& greeting) {
    if (out_)
      for (const auto& row : greeting.rows)
        out_->push(presence_frame(row));
  }

  void on_go_away(const go_away& request) {
    push(net::encode_event(frame::goaway_event{request.delay_ms, request.url}));
    close(net::close_code::going_away);
  }

  void on_socket_closed() {
    asker_.leave();
    out_ = nullptr;
    closing_ = true;
    self_->quit(caf::exit_reason::user_shutdown);
  }

  void reject(const frame::bad_command& refused) {
    const auto wait = quota_.use(self_->clock().now().time_since_epoch());
    if (wait != 0)
      fail(refused.rid, {errc::rate_limited, {}, wait});
    else
      fail(refused.rid, {refused.code, refused.text});
    // The client is told of each mistake. A client that sends too many frames
    // that are neither JSON nor CBOR is disconnected.
    if (refused.whole_frame && ++bad_frames_ > limits::bad_frames_max)
      close(net::close_code::abusive);
  }

  // -- commands ---------------------------------------------------------------

  void run(frame::command command) override {
    if (hold_behind_hello(command))
      return;
    if (deputy_ && deputy_->is_asking)
      return hold_back(std::move(command), deputy_->behind,
                       limits::in_flight_max);
    if (auto why = refusal_of(command); why.code != errc::none)
      return fail(command.rid, std::move(why));
    if (auto* written = quota_.bytes())
      count_written(self_->system(), *world_, user_, bytes_of(command.op),
                    *written);
    log_change(command);
    if (command.as.value().empty())
      dispatch(command, own_user());
    else
      act_for(std::move(command));
  }

  void dispatch(frame::command& command, const person& by) {
    std::visit([&](auto& request) { on(command.rid, by, request); },
               command.op);
  }

  /// The default for a command. If it has no handler for back ends, it goes to
  /// the conversation that it names, or else to the user's shard. An overload
  /// must also take a mutable reference, or the compiler prefers this template.
  template <class Request>
  void on(rid_type rid, const person& by, Request& request) {
    if constexpr (has_back_end_handler<Request>) {
      run_for_back_end(*this, rid, by, std::move(request));
    } else if constexpr (requires { request.conv; }) {
      auto conv = request.conv;
      call_conversation(rid, by, std::move(conv), std::move(request));
    } else {
      call_user(rid, by.user, std::move(request));
    }
  }

  void on(rid_type rid, const person&, frame::hello& hello) {
    on_hello(rid, hello);
  }

  void on(rid_type rid, const person&, frame::token_renew& request) {
    on_renew(rid, request);
  }

  void on(rid_type rid, const person& by, frame::presence_set& request) {
    if (request.status == presence_status::invisible && by.user == user_)
      status_ = request.status; // the next command is hidden, too
    call_user(rid, by.user, std::move(request));
  }

  [[nodiscard]] person own_user() const {
    return {user_, status_ == presence_status::invisible};
  }

  void on(rid_type rid, const person& by, frame::conv_create& request) {
    const bool direct = request.kind == conv_kind::direct;
    auto others = request.members;
    std::erase(others, by.user);
    if (direct && others.size() > 1)
      return fail(rid,
                  {errc::bad_request, "a direct conversation has two people"});
    if (direct) {
      const auto& other = others.empty() ? by.user : others.front();
      return call_conversation(rid, by, direct_conv_id(by.user, other),
                               std::move(request));
    }
    // Only this command, or one with the same `cid`, knows the new group's id.
    // If the group exists already, an earlier try has created it.
    const auto conv = world_->new_group(by.user, request.cid);
    call_conversation(
      rid, by, conv, std::move(request),
      [this, rid, conv](const frame::reply* reply, const caf::error& why) {
        if (reply != nullptr)
          answer(rid, frame::conv_created{conv, true});
        else
          pass_error(rid, why);
      });
  }

  void finish(const call& done, const frame::reply* reply,
              const caf::error& why) override {
    const auto code = to_errc(why);
    if (reply != nullptr)
      quota_.owe(self_->clock().now().time_since_epoch(), cost_of(*reply));
    else if (!closing_ && (code == errc::unavailable || code == errc::timeout))
      world_->services->events.add(
        log_level::warning, "retry_given_up", {},
        "clients' commands found no leader that answers in time: is a majority "
        "of the nodes up and connected? (caucus admin status)");
    if (done.then)
      done.then(reply, why);
    else if (reply != nullptr)
      answer(done.rid, *reply);
    else
      pass_error(done.rid, why);
  }

  // -- the user's quota -------------------------------------------------------

  /// Charges the command. Returns why it must not run, or errc::none.
  frame::failure refusal_of(const frame::command& command) {
    const auto& op = command.op;
    const auto now = self_->clock().now().time_since_epoch();
    if (const auto wait = quota_.use(now, cost_of(op)); wait != 0)
      return {errc::rate_limited, {}, wait};
    const auto* written = quota_.bytes();
    const auto day = written != nullptr ? written->wait_ms(now) : 0;
    if (day != 0 && bytes_of(op) > 0)
      return {errc::quota_exceeded,
              quota_text(world_->limits.user_bytes_per_day, day), day};
    const auto limit = rate::per_second(world_->limits.commands_per_second);
    if (const auto wait = is_program() ? 0 : bucket_.take(limit, now);
        wait != 0)
      return {errc::rate_limited, {}, wait};
    const bool is_greeted = !user_.value().empty();
    if (std::holds_alternative<frame::hello>(op) && command.as.value().empty())
      return {is_greeted ? errc::already_hello : errc::none, {}};
    if (!is_greeted)
      return {errc::hello_required, {}};
    if (auto why = refusal_by_role(role_, command); why.code != errc::none)
      return why;
    return {has_room(asks_for_page(op)) ? errc::none : errc::too_many_in_flight,
            {}};
  }

  // -- whose presence the client watches --------------------------------------

  void on(rid_type rid, const person&, frame::presence_watch& request) {
    if (!request.conv.value().empty())
      return watch_group(rid, std::move(request));
    if (!request.on && request.users.empty())
      watch_relay({}, false);
    watch_users(rid, std::move(request));
  }

  /// Adds users to the watched ones, or removes them. The relay of this thread
  /// sees all presence events anyway, so no shard needs to know who watches.
  void watch_users(rid_type rid, frame::presence_watch request) {
    request.users = sorted_unique(std::move(request.users));
    const auto& asked = request.users;
    const auto before = watched_ ? *watched_ : std::vector<user_id>{};
    std::vector<user_id> users;
    if (request.on)
      std::ranges::set_union(before, asked, std::back_inserter(users));
    else if (!asked.empty()) // without names, `presence.unwatch` removes all
      std::ranges::set_difference(before, asked, std::back_inserter(users));
    if (users.size() > limits::watches_max)
      return fail(rid,
                  {errc::too_large, "more users than a session may watch"});
    watched_
      = users.empty()
          ? nullptr
          : std::make_shared<const std::vector<user_id>>(std::move(users));
    self_->send(world_->relay, watch_list{watched_}, connection_actor{self_});
    if (request.on)
      call_user(rid, user_, std::move(request)); // answers their presence
    else
      answer(rid, frame::done{});
  }

  /// Asks the relay first. If the user is removed from the group while the
  /// conversation answers, the relay already knows which watch to end.
  void watch_group(rid_type rid, frame::presence_watch request) {
    if (!request.on) {
      watch_relay(request.conv, false);
      return answer(rid, frame::done{});
    }
    auto then = [this, rid, conv = request.conv](const frame::reply* reply,
                                                 const caf::error& why) {
      watch_relay(conv, reply != nullptr);
      if (reply != nullptr)
        answer(rid, *reply);
      else
        pass_error(rid, why);
    };
    ++in_flight_; // this command, until it is on its way to the conversation
    self_
      ->request(world_->relay, caf::infinite, caucus::watch_group{request.conv},
                connection_actor{self_})
      .then(
        [this, rid, request, then] {
          --in_flight_;
          call_conversation(rid, own_user(), request.conv, request, then);
        },
        [this, rid](const caf::error& why) {
          --in_flight_;
          fail(rid, {to_errc(why), "more groups than a session may watch"});
        });
  }

  /// Starts or ends the watch of a group. Empty `conv`: all groups.
  void watch_relay(const conv_id& conv, bool on) {
    using step = caucus::watch_group::step;
    self_->send(world_->relay,
                caucus::watch_group{conv, on ? step::grant : step::drop},
                connection_actor{self_});
  }

  // -- services and admins ----------------------------------------------------

  /// Logs the change with the program's name. If there are many in a short
  /// time, the log shows their number and the last one.
  void log_change(const frame::command& command) const {
    if ((!is_program() && !is_for_back_ends(command.op))
        || leaves_no_trace(command.op))
      return;
    auto text = std::string{command.name} + target_of(command.op);
    if (!command.as.value().empty())
      text += " for " + command.as.value();
    world_->services->events.add(
      log_level::info, "privileged_change by=" + user_.value(), {}, text);
  }

  // -- acting for others ------------------------------------------------------

  /// Runs the command as another user. Asks that user's shard first: nobody has
  /// logged in, so the user may not exist, or may be invisible. Later commands
  /// wait, because all must arrive in order.
  void act_for(frame::command command) {
    if (!deputy_)
      deputy_ = std::make_unique<deputy>();
    const bool may_show
      = is_any_of<frame::mark_set, frame::typing_set>(command.op);
    if (!may_show && deputy_->known.contains(command.as))
      return dispatch(command, {command.as});
    deputy_->is_asking = true;
    const auto user = command.as;
    call_user({}, user, frame::user_info{user},
              [this, command = std::move(command)](
                const frame::reply* reply, const caf::error& why) mutable {
                deputy_->is_asking = false;
                if (reply == nullptr)
                  pass_error(command.rid, why);
                else if (!closing_)
                  act_for_known(command, *reply);
                auto behind = std::exchange(deputy_->behind, {});
                run_all(behind);
              });
  }

  void act_for_known(frame::command& command, const frame::reply& reply) {
    if (deputy_->known.size() >= limits::users_known_max)
      deputy_->known.clear(); // asks again
    deputy_->known.insert(command.as);
    const auto* found = std::get_if<frame::user_reply>(&reply);
    const bool hidden
      = found != nullptr && found->row.chosen == presence_status::invisible;
    dispatch(command, {command.as, hidden});
  }

  std::shared_ptr<const std::vector<user_id>> watched_; // sorted; null: nobody
  std::unique_ptr<deputy> deputy_; // null: has not acted for others
  std::uint32_t bad_frames_ = 0;
};

/// Passes the events of one socket to its connection actor.
class socket_bridge : public net::session_events {
public:
  socket_bridge(io_unit& unit, std::shared_ptr<const connection_world> world)
    : unit_(unit), world_(std::move(world)) {}

  void on_open(std::shared_ptr<net::outbox> out) override {
    connection_ = spawn_connection(unit_, std::move(world_), std::move(out));
  }

  void on_message(std::string_view text) override {
    caf::anon_send(connection_, frame_in{std::string{text}});
  }

  void on_closed(net::close_code) override {
    if (connection_)
      caf::anon_send(connection_, socket_closed{});
    connection_ = nullptr;
  }

private:
  io_unit& unit_;
  std::shared_ptr<const connection_world> world_; // until on_open
  connection_actor connection_;
};

} // namespace

std::shared_ptr<net::session_events> connection_spawner::accept() {
  return std::make_shared<socket_bridge>(unit_, world_);
}

connection_actor spawn_connection(io_unit& unit,
                                  std::shared_ptr<const connection_world> world,
                                  std::shared_ptr<net::outbox> out) {
  using impl = pinned<connection_actor::stateful_impl<connection_state>>;
  return spawn_pinned<impl>(unit.system(), unit, std::move(world),
                            std::move(out));
}

} // namespace caucus
