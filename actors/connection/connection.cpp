// The connection actor: authorises, rate-limits and routes a client's commands.
#include "actors/connection/connection.hpp"

#include "actors/connection/client_authenticator.hpp"
#include "actors/connection/client_watches.hpp"
#include "actors/connection/commands/back_end_commands.hpp"
#include "actors/connection/commands/ban_commands.hpp"
#include "actors/connection/commands/credential_commands.hpp"
#include "actors/connection/commands/directory_commands.hpp"
#include "actors/connection/commands/file_commands.hpp"
#include "actors/connection/commands/hook_commands.hpp"
#include "actors/connection/commands/invite_commands.hpp"
#include "actors/connection/commands/link_commands.hpp"
#include "actors/connection/commands/report_commands.hpp"
#include "actors/connection/commands/vote_commands.hpp"
#include "actors/connection/daily_bytes.hpp"
#include "actors/connection/rights.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/event_frames.hpp"
#include "actors/services/messaging.hpp"
#include "model/conversations/mentions.hpp"
#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"
#include "net/session/frame_sink.hpp"
#include "support/invariant.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// The state of one client connection. Keep it small: a node may hold 100,000
/// connections, most of them idle. The actor runs on its socket's I/O thread
/// until the socket has closed and its last internal requests have finished.
///
/// While the socket is open, each command with a request id (`rid`) gets
/// exactly one response. Commands for the same conversation or user take effect
/// in arrival order.
class connection_state {
  /// Wraps a message handler so that `dispatch` starts queued work directly
  /// after it. Work that any other handler queues is dispatched one actor
  /// message later, by `client_context::request_dispatch`.
  template <class Message>
  auto handler(auto body) {
    return [this, body](const Message& message) {
      client_.will_dispatch = true;
      body(message);
      dispatch();
      client_.will_dispatch = false;
    };
  }

public:
  static inline const char* name = "connection";

  connection_state(connection_actor::pointer self,
                   std::shared_ptr<const connection_services> services,
                   std::shared_ptr<net::frame_sink> out)
    : client_{self, std::move(services), std::move(out)} {}

  ~connection_state() {
    // If the actor stops first, close the socket so that the client does not
    // hang.
    if (client_.out)
      client_.out->close(net::close_code::internal);
  }

  connection_actor::behavior_type make_behavior() {
    client_.self->send(client_.services->relay, caf::open_atom_v,
                       connection_actor{client_.self});
    return {
      handler<frame_in>([this](auto& frame) { on_frame(frame); }),
      [this](const delivery& delivery) { on_delivery(delivery); },
      [this](const go_away& request) { on_go_away(request); },
      handler<caf::tick_atom>([this](auto&) { on_tick(); }),
      handler<revoke_sessions>(
        [this](auto& revocation) { authenticator_.on_revoke(revocation); }),
      handler<announce_sessions>(
        [this](auto&) { authenticator_.recheck_token(); }),
      handler<socket_closed>([this](auto&) { on_socket_closed(); }),
    };
  }

private:
  using ticket = command_order<queued_command>::ticket;

  void on_frame(const frame_in& input) {
    authenticator_.reload_rights_if_stale();
    auto items = net::decode_frame(input.text);
    if (items.empty())
      charge_ip_prefix(input.text.size());
    for (auto& item : items) {
      dispatch(); // earlier commands start before this one is validated
      if (client_.closing)
        return; // an earlier command has closed the connection
      if (client_.user.value().empty()
          && ++anonymous_commands_ > limits::anonymous_commands_max)
        return client_.close(net::close_code::abusive);
      const auto* bad = std::get_if<frame::bad_command>(&item);
      if (bad != nullptr)
        reject(*bad);
      const auto bytes = input.text.size() / items.size();
      if (bad != nullptr
          || !run(std::move(std::get<frame::command>(item)), bytes))
        charge_ip_prefix(bytes);
    }
    ++frames_handled_;
  }

  void on_tick() {
    client_.tick_at.reset();
    calls_.wake();
  }

  /// Applies back-pressure by limiting how many WebSocket frames the socket may
  /// read ahead of this actor.
  void limit_reading() {
    if (!client_.out)
      return;
    const auto now = mono_now(client_.self);
    const auto& throttle = client_.throttle;
    client_.out->set_read_limit(
      frames_handled_
      + throttle.credit(calls_.scheduler().window_demand(),
                        client_.node().status.overload.is_active(now), now));
    if (now < throttle.pause_ends())
      client_.arm_tick(throttle.pause_ends());
  }

  /// Rejecting commands does not slow a client down, so rejected bytes count
  /// against the rate limit of its IP prefix.
  void charge_ip_prefix(std::size_t refused_bytes) {
    if (client_.out)
      client_.out->charge_ip_prefix(refused_bytes + limits::input_item_bytes);
  }

  void on_delivery(const delivery& delivery) {
    if (delivery.own != presence_status::offline)
      client_.status = delivery.own;
    if (client_.author && delivery.outgoing.conv.value().empty()
        && delivery.outgoing.topic == profile_topic(client_.user))
      client_.author.reset();
    if (client_.rights)
      client_.note_recent(delivery.outgoing.conv);
    if (client_.out)
      client_.out->push(delivery.outgoing);
  }

  void on_go_away(const go_away& request) {
    client_.push(
      net::encode_event(frame::goaway_event{request.delay_ms, request.url}));
    client_.close(net::close_code::going_away);
  }

  void on_socket_closed() {
    calls_.cancel_reads();
    calls_.end_typing();
    if (!client_.closing) // not after a revocation
      calls_.flush_receipts();
    client_.out = nullptr;
    client_.closing = true;
  }

  /// Sends internal requests and starts commands until nothing more can run.
  /// The connection's components only queue work, which avoids re-entrant calls
  /// between them.
  void dispatch() {
    watches_.enforce_permissions();
    const bool must_wait = client_.out && client_.out->may_be_abandoned();
    if (must_wait)
      client_.arm_tick(mono_now(client_.self) + in_ms(limits::stall_hold_time));
    while (client_.out && !must_wait
           && (send_due_calls() || start_next_command() || run_released())) {
    }
    client_.command_bytes.set(commands_.order().bytes()
                              + authenticator_.held_bytes());
    limit_reading();
    // Before stopping, wait for a user's requests in flight: part of the
    // rate-limit cost is charged with the response, and disconnecting must not
    // avoid that charge.
    if (!client_.out
        && (calls_.scheduler().in_flight() == 0 || client_.is_backend()
            || client_.user.value().empty()))
      client_.self->quit(caf::exit_reason::user_shutdown);
  }

  bool send_due_calls() {
    const auto due = calls_.take_due();
    for (const auto id : due) {
      const auto& message = calls_.message_to_send(id);
      if (message.match_elements<propose>())
        send_proposal(id, message.get_as<propose>(0));
      else
        client_.services->route(client_.self, client_.node(), message)
          .then(handler<caf::expected<frame::reply>>([this, id](auto& reply) {
            reply ? calls_.answered(id, *reply)
                  : calls_.failed(id, reply.error());
          }));
    }
    return !due.empty();
  }

  /// Raft commands that the connection proposes directly bypass the actors that
  /// enforce deadlines, so they need a timeout here. They are rare enough for
  /// one timer each.
  void send_proposal(client_calls::ticket id, const propose& proposal) {
    client_.self
      ->request(client_.node().actors.router, limits::command_timeout, proposal)
      .then(
        handler<apply_result>([this, id](const apply_result& result) {
          if (const auto* begun = result.as<file_result>())
            calls_.answered(
              id,
              frame::with_units(frame::file_status{begun->file}, result.units));
          else if (result.error == errc::none)
            calls_.answered(id, frame::with_units(frame::done{}, result.units));
          else
            calls_.failed(id, caf::make_error(result.error, result.reason));
        }),
        handler<caf::error>([this, id](const caf::error& why) {
          calls_.failed(id, caf::make_error(to_errc(why), text_of(why)));
        }));
  }

  bool start_next_command() {
    auto next = client_.closing || authenticator_.awaits_rights()
                  ? std::nullopt
                  : commands_.order().next();
    if (next)
      start(next->first, next->second);
    return next.has_value();
  }

  bool run_released() {
    auto released = authenticator_.take_released();
    for (auto& command : released) {
      if (!client_.closing)
        run(std::move(command));
      // Start each command before validating the next, as `on_frame` does.
      while (start_next_command()) {
      }
    }
    return !released.empty();
  }

  void reject(const frame::bad_command& refused) {
    const command_ref ref{.rid = refused.rid,
                          .stats = &client_.node().metrics.commands.invalid(),
                          .since = client_.now()};
    const auto wait = client_.quota.use(client_.now());
    if (wait != 0)
      commands_.fail(ref, {errc::rate_limited, {}, wait});
    else
      commands_.fail(ref, {refused.code, refused.text});
    // Disconnect a client that sends too many frames that are neither JSON nor
    // CBOR.
    if (refused.whole_frame && ++bad_frames_ > limits::bad_frames_max)
      client_.close(net::close_code::abusive);
  }

  // -- accepting commands -----------------------------------------------------

  /// Validates and queues a command. Returns false if it is rejected. `bytes`
  /// is the command's portion of the WebSocket frame's size.
  bool run(frame::command command, std::size_t bytes = 0) {
    auto cost = frame::cost_of(command.op);
    // Whitespace and unknown fields must be parsed too.
    cost.units = std::max(cost.units, bytes / bytes_per_unit);
    bytes = std::max<std::size_t>(bytes, cost.bytes);
    if (authenticator_.hold_if_authenticating(command, bytes))
      return true;
    if (auto why = refusal_of(command, cost, bytes); why.code != errc::none) {
      commands_.fail(commands_.make_ref(command), std::move(why));
      return false;
    }
    if (const auto* hello = get_if<frame::hello>(&command.op)) {
      authenticator_.on_hello(commands_.make_ref(command), *hello);
      return true;
    }
    if (auto* written = client_.quota.bytes();
        written != nullptr && !client_.is_backend())
      count_written(client_.self->system(), *client_.services, client_.user,
                    cost.bytes, *written);
    enqueue(std::move(command), bytes);
    return true;
  }

  /// Charges the command's rate-limit cost and counts it as in flight. Returns
  /// the reason for rejecting it, or `errc::none`.
  frame::failure refusal_of(const frame::command& command,
                            const quota_cost& cost, std::size_t bytes) {
    if (auto why = refusal_by_quota(cost); why.code != errc::none)
      return why;
    if (auto why = refusal_by_version(client_.node().settings.cluster_version(),
                                      command.op);
        why.code != errc::none)
      return why;
    const bool is_authenticated = !client_.user.value().empty();
    if (holds_alternative<frame::hello>(command.op)
        && command.as.value().empty())
      return {is_authenticated ? errc::already_hello : errc::none, {}};
    if (!is_authenticated)
      return {errc::hello_required, {}};
    auto denial = refusal_of_as(client_.role, command);
    if (denial.code == errc::none)
      denial = refusal_by_role(client_.role, command.op);
    if (denial.code == errc::forbidden)
      commands_.audit_denial(command);
    if (denial.code != errc::none)
      return denial;
    if (visit([this](const auto& one) { return is_backlogged(one); },
              command.op)) {
      ++client_.node().metrics.frames.sends_refused;
      return {errc::rate_limited, "the node is overloaded"};
    }
    if (!client_.may_buffer(commands_.order().bytes() + bytes))
      return {errc::rate_limited, buffer_quota_text};
    return {commands_.admit(command.op) ? errc::none : errc::too_many_in_flight,
            {}};
  }

  template <class Request>
  bool is_backlogged(const Request& request) {
    if constexpr (requires { calls_.is_backlogged(request.conv); })
      return calls_.is_backlogged(request.conv);
    else
      return false;
  }

  frame::failure refusal_by_quota(const quota_cost& cost) {
    const auto now = client_.now();
    if (const auto wait = client_.prepay(cost.units); wait != 0)
      return {errc::rate_limited, {}, wait};
    const auto* written = client_.quota.bytes();
    const auto day = written != nullptr ? written->wait_ms(now) : 0;
    if (day != 0 && cost.bytes > 0)
      return {errc::quota_exceeded,
              quota_text(
                client_.node().settings.get().clients.user_bytes_per_day, day),
              day};
    const auto limit = rate::per_second(
      client_.node().settings.get().clients.commands_per_second);
    const auto wait
      = client_.is_backend() ? 0 : client_.bucket.take(limit, now);
    return {wait == 0 ? errc::none : errc::rate_limited, {}, wait};
  }

  void enqueue(frame::command command, std::size_t bytes) {
    const auto& declared = frame::declaration_of(command.op);
    const auto other = named_user(command);
    const auto& user = other.value().empty() ? client_.user : other;
    if (const auto* choice = get_if<frame::presence_set>(&command.op);
        choice != nullptr && choice->status == presence_status::invisible
        && user == client_.user)
      client_.status = choice->status; // applies to the next command already
    if (const auto* send = get_if<frame::msg_send>(&command.op))
      calls_.expedite(send->conv);
    auto subject
      = visit([&](const auto& request) { return subject_of(request, user); },
              command.op);
    // If the command runs on behalf of another user (`as` or `from`), look that
    // user up only after earlier commands for them, which may change their
    // permissions.
    const auto first
      = other.value().empty()
          ? ticket{0}
          : commands_.order().add(other.value(), overlaps::with_reads,
                                  {.command = {}, .by = {other}});
    // `invite.accept` is an ordering barrier across all conversations, because
    // its group is unknown until the invite has been read.
    const bool is_barrier = holds_alternative<frame::invite_accept>(command.op);
    const auto id = commands_.order().add(
      std::move(subject), declared.overlap,
      {std::move(command), {user}, client_.now()}, bytes);
    if (is_barrier)
      commands_.order().make_barrier(id);
    if (first != 0)
      commands_.order().at(first).looks_up_for = id;
    commands_.order().release(first != 0 ? first : id);
  }

  /// Returns the key by which `command_order` orders a command. User ids
  /// contain no `:`, so they never collide with conversation ids.
  template <class Request>
  static std::string subject_of(const Request& request, const user_id& user) {
    if constexpr (runs_at_of<Request> == runs_at::conversation)
      return request.conv.value();
    else if constexpr (runs_at_of<Request> == runs_at::named_user)
      return request.user.value();
    else if constexpr (runs_at_of<Request> == runs_at::own_user)
      return user.value();
    else
      return {};
  }

  static std::string subject_of(const frame::presence_watch& request,
                                const user_id& user) {
    return request.conv.value().empty() ? user.value() : request.conv.value();
  }

  static std::string subject_of(const frame::presence_unwatch& request,
                                const user_id& user) {
    return request.conv.value().empty() ? user.value() : request.conv.value();
  }

  /// Lookups and searches are ordered under the caller's user id, because they
  /// must see the caller's earlier `profile.set` or `conv.add`.
  static std::string subject_of(const frame::profile_get&,
                                const user_id& user) {
    return user.value();
  }

  static std::string subject_of(const frame::user_search& request,
                                const user_id& user) {
    return request.conv.value().empty() ? user.value() : request.conv.value();
  }

  static std::string subject_of(const frame::msg_search& request,
                                const user_id& user) {
    return request.conv.value().empty() ? user.value() : request.conv.value();
  }

  /// Without an idempotency key, a new group's id is random, so no queued
  /// command can refer to it.
  std::string subject_of(const frame::conv_create& request,
                         const user_id& user) const {
    if (request.kind == conv_kind::group && request.cid.empty())
      return {};
    return id_of(request, user).value();
  }

  /// Loads the role and permissions of the user on whose behalf a service
  /// account acts. The result is not cached, because this connection is not
  /// notified when that user changes.
  void look_up(ticket own, ticket id, const user_id& user) {
    calls_.call_user(
      {}, user, frame::user_info{user},
      [this, own, id](const frame::reply* reply, const caf::error& why) {
        auto& waiting = commands_.order().at(id);
        const auto* found = get_if<frame::user_reply>(reply);
        if (found == nullptr) {
          waiting.refusal = {to_errc(why), text_of(why)};
        } else if (found->row.removal) {
          waiting.refusal = {errc::forbidden, "this user was deleted"};
        } else if (found->row.disabled && !waiting.command.as.value().empty()) {
          waiting.refusal = {errc::forbidden, "this user is disabled"};
        } else {
          waiting.by.role = found->row.role;
          waiting.by.rights = rights_of_user(
            found->row, client_.node().settings.get().denied_rights);
          waiting.by.hidden = found->row.chosen == presence_status::invisible;
        }
        commands_.order().release(id);
        commands_.order().finish(own);
      });
  }

  // -- starting commands ------------------------------------------------------

  void start(ticket id, queued_command& waiting) {
    check_invariant(!client_.user.value().empty(),
                    "only authenticated clients may run commands");
    check_invariant(!authenticator_.awaits_rights(),
                    "a command must not start with outdated permissions");
    auto& command = waiting.command;
    auto& by = waiting.by;
    if (waiting.looks_up_for != 0)
      return look_up(id, waiting.looks_up_for, by.user);
    const auto& declared = frame::declaration_of(command.op);
    const command_ref ref{command.rid, id, declared.is_paged,
                          &client_.node().metrics.commands.row_of(command.op),
                          waiting.since};
    if (command.as.value().empty()) {
      by.role = client_.role;
      by.rights = client_.rights;
    }
    if (by.user == client_.user)
      by.hidden = client_.status == presence_status::invisible;
    by.needs_role = declared.sender != user_role::member;
    switch (audit_of(client_.role, command)) {
      case audit_step::none: break;
      case audit_step::count: ++client_.node().audit.ordinary; break;
      case audit_step::log: commands_.audit(ref, command.op, command.as); break;
    }
    if (auto why = refusal_to_start(waiting); why.code != errc::none)
      return commands_.fail(ref, std::move(why));
    visit([&](auto& request) { on(ref, waiting.by, request); }, command.op);
  }

  /// Checks the conditions that may have changed while the command was queued.
  [[nodiscard]] frame::failure
  refusal_to_start(const queued_command& waiting) const {
    const auto now = mono_now(client_.self);
    if (waiting.refusal.code != errc::none)
      return waiting.refusal;
    if (client_.now() - waiting.since > limits::command_retry_time)
      return {errc::unavailable, "timed out waiting for earlier commands"};
    if (now < commands_.throttled_until())
      return {errc::rate_limited,
              {},
              static_cast<std::uint32_t>(commands_.throttled_until() - now)};
    if (auto why = refusal_by_rights(waiting.by, waiting.command.op);
        why.code != errc::none)
      return why;
    if (client_.is_bot()
        && holds_alternative<frame::conv_join>(waiting.command.op))
      return {errc::forbidden,
              "a bot cannot join a group by itself: a member must add the bot"};
    if (needs_recent_login(waiting.command.op)
        && client_.is_admin_with_old_login())
      return {errc::login_too_old, {}};
    return refusal_by_role(waiting.by.role, waiting.command.op);
  }

  /// Routes a command to where its protocol declaration says that it runs.
  /// Overloads must also take a mutable reference, or the compiler prefers this
  /// template.
  template <class Request>
  void on(command_ref ref, const acting_user& by, Request& request) {
    constexpr auto where = runs_at_of<Request>;
    if constexpr (needs_preparation<Request>) {
      if (const auto why = prepare_command(client_, by, request))
        return commands_.pass_error(ref, why);
    }
    if constexpr (has_connection_handler<Request>) {
      const command_context context{client_, commands_, calls_, ref, by};
      context.respond(run_in_connection(context, std::move(request)));
    } else if constexpr (where == runs_at::conversation
                         && !compound_command<Request>) {
      auto conv = request.conv;
      calls_.call_conversation(ref, by, std::move(conv), std::move(request));
    } else if constexpr (where == runs_at::named_user) {
      const auto user = request.user;
      calls_.call_user(ref, user, std::move(request));
    } else {
      static_assert(where == runs_at::own_user,
                    "this command needs a handler in the connection");
      calls_.call_own_user(ref, by, std::move(request));
    }
  }

  void on(command_ref ref, const acting_user&, frame::hello&) {
    // Only a repeated `hello` gets here: `run` handles a valid one directly.
    commands_.fail(ref, {errc::already_hello, {}});
  }

  void on(command_ref ref, const acting_user&, frame::token_renew& request) {
    authenticator_.on_renew(ref, request);
  }

  void on(command_ref ref, const acting_user&, frame::session_set& request) {
    client_.self->send(client_.services->relay,
                       session_up{.user = client_.user,
                                  .session = client_.session,
                                  .node = client_.node().actors.node,
                                  .is_active = request.is_active},
                       connection_actor{client_.self});
    commands_.answer(ref, frame::done{});
  }

  /// An overloaded node sheds typing indicators first.
  void on(command_ref ref, const acting_user& by, frame::typing_set& request) {
    if (request.on && client_.is_node_overloaded())
      return commands_.answer(ref, frame::done{});
    calls_.call_conversation(ref, by, request.conv, request);
  }

  /// The id of the conversation that the command creates.
  [[nodiscard]] conv_id id_of(const frame::conv_create& request,
                              const user_id& creator) const {
    if (request.kind == conv_kind::group)
      return client_.services->new_group(creator, request.cid);
    const auto other = std::ranges::find_if(
      request.members, [&](const user_id& user) { return user != creator; });
    return direct_conv_id(creator,
                          other == request.members.end() ? creator : *other);
  }

  void on(command_ref ref, const acting_user& by, frame::conv_create& request) {
    const bool direct = request.kind == conv_kind::direct;
    const auto others = request.members.size()
                        - static_cast<std::size_t>(
                          std::ranges::count(request.members, by.user));
    if (direct && others > 1)
      return commands_.fail(
        ref,
        {errc::bad_request, "a direct conversation has at most two members"});
    const auto conv = id_of(request, by.user);
    if (direct)
      return calls_.call_conversation(ref, by, conv, std::move(request));
    // The group id is unique to this command and its idempotency key. If the
    // group already exists, an earlier attempt created it, so report it as
    // created.
    calls_.call_conversation(
      ref, by, conv, std::move(request),
      [this, ref, conv](const frame::reply* reply, const caf::error& why) {
        if (reply != nullptr)
          commands_.answer(ref, frame::conv_created{conv, true});
        else
          commands_.pass_error(ref, why);
      });
  }

  void on(command_ref ref, const acting_user& by,
          frame::presence_watch& request) {
    watches_.watch(ref, by, std::move(request));
  }

  void on(command_ref ref, const acting_user&,
          frame::presence_unwatch& request) {
    watches_.unwatch(ref, request);
  }

  // Each component depends only on those declared before it.
  client_context client_;
  client_commands commands_{client_};
  client_calls calls_{client_, commands_};
  client_authenticator authenticator_{client_, commands_, calls_};
  client_watches watches_{client_, commands_, calls_};
  std::uint64_t frames_handled_ = 0;
  std::uint32_t bad_frames_ = 0;
  std::uint32_t anonymous_commands_ = 0;
};

/// Passes the events of one socket to its connection actor.
class socket_bridge : public net::session_events {
public:
  socket_bridge(io_unit& unit,
                std::shared_ptr<const connection_services> services)
    : unit_(unit), services_(std::move(services)) {}

  void on_open(std::shared_ptr<net::frame_sink> out) override {
    connection_ = spawn_connection(unit_, std::move(services_), std::move(out));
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
  std::shared_ptr<const connection_services> services_; // until on_open
  connection_actor connection_;
};

} // namespace

std::shared_ptr<net::session_events> connection_spawner::accept() {
  return std::make_shared<socket_bridge>(unit_, services_);
}

task<frame::reply> route_via_router(caf::scheduled_actor* self,
                                    node_services& services,
                                    const caf::message& request) {
  return ask_shared<frame::reply>(self, services.actors.router, request);
}

connection_actor
spawn_connection(io_unit& unit,
                 std::shared_ptr<const connection_services> services,
                 std::shared_ptr<net::frame_sink> out) {
  using impl = pinned<connection_actor::stateful_impl<connection_state>>;
  return spawn_pinned<impl>(unit.system(), unit, std::move(services),
                            std::move(out));
}

} // namespace caucus
