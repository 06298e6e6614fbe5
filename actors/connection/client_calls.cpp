// Keeps the calls of a client's commands, and decides when each is sent.
#include "actors/connection/client_calls.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "actors/services/messaging.hpp"
#include "model/limits/overload.hpp"

namespace caucus {

namespace {

/// The call if it sends a message to a conversation, else null.
const conv_call* as_send(const client_calls::call& call) {
  if (!call.message.match_elements<conv_call>())
    return nullptr;
  const auto& sent = call.message.get_as<conv_call>(0);
  return std::holds_alternative<frame::msg_send>(sent.op) ? &sent : nullptr;
}

/// A mark may wait at the leader, so no other call must wait for it.
bool is_mark(const frame::op& op) {
  return frame::declaration_of(op).overlap == overlaps::with_later_commands;
}

/// Null unless the call is for a conversation.
const frame::op* conversation_op(const client_calls::call& call) {
  return call.message.match_elements<conv_call>()
           ? &call.message.get_as<conv_call>(0).op
           : nullptr;
}

/// All calls but those of somebody who writes: logins, reads, marks and so on.
bool needs_admission(const client_calls::call& call) {
  const auto* op = conversation_op(call);
  if (op == nullptr)
    return true;
  const auto overlap = frame::declaration_of(*op).overlap;
  return overlap != overlaps::with_sends && overlap != overlaps::with_appends;
}

bool keeps_lease(const client_calls::call& call) {
  const auto* op = conversation_op(call);
  return needs_admission(call) && (op == nullptr || !is_mark(*op));
}

/// The bytes to reserve for the response to a call. A long poll of the feed
/// reserves none, because it would hold them while nothing happens.
std::size_t reserved_bytes_of(const client_calls::call& call) {
  if (call.message.match_elements<read_list>())
    return limits::page_bytes_max;
  const auto* op = call.message.match_elements<user_call>()
                     ? &call.message.get_as<user_call>(0).op
                     : conversation_op(call);
  if (op == nullptr || !frame::declaration_of(*op).is_paged)
    return 0;
  return std::holds_alternative<frame::sync>(*op) ? limits::sync_bytes_max
                                                  : limits::page_bytes_max;
}

static_assert(limits::page_bytes_max % limits::buffer_unit_bytes == 0
                && limits::sync_bytes_max % limits::buffer_unit_bytes == 0,
              "reservations must be multiples of the buffer unit");

} // namespace

client_calls::~client_calls() {
  *client_.services->calls_sent -= sent_;
  client_.services->admission->cancel(waiter_);
  return_lease();
}

void client_calls::call_conversation(command_ref ref, const person& by,
                                     conv_id conv, frame::op op,
                                     continuation then) {
  const bool may_escalate
    = by.role == user_role::admin && !by.needs_role && !is_direct(conv);
  auto key = is_mark(op) ? "marks of " + conv.value() : conv.value();
  conv_call call{std::move(conv), by.user, client_.session, std::move(op)};
  call.hidden = by.hidden;
  call.rights = by.rights;
  if (by.rights)
    client_.note_recent(call.conv);
  call.privileged = by.role == user_role::service || by.needs_role;
  if (ref.stats != nullptr && std::holds_alternative<frame::msg_send>(call.op))
    call.arrived_ms = client_.node().now() - in_ms(client_.now() - ref.since);
  // Over HTTP, the session ends with each command.
  if (std::holds_alternative<frame::typing_set>(call.op) && client_.out
      && client_.out->wants_events())
    typing_.note(call, mono_now(client_.self));
  if (ref.is_page)
    call.by = cancellation();
  begin(std::move(key), {caf::make_message(std::move(call)), ref,
                         std::move(then), may_escalate});
}

void client_calls::admit_as(const user_id& user) {
  admitted_as_ = stable_hash(user.value());
}

void client_calls::end_typing() {
  for (auto& call : typing_.take_ends(mono_now(client_.self))) {
    call.hidden |= call.user == client_.user
                   && client_.status == presence_status::invisible;
    client_.self
      ->request(client_.node().actors.router, caf::infinite, std::move(call))
      .then([](const frame::reply&) {},
            [](const caf::error&) {
              // The typing ends with its lease.
            });
  }
}

void client_calls::call_user(command_ref ref, const user_id& user, frame::op op,
                             continuation then) {
  call_own_user(ref, {user}, std::move(op), std::move(then));
}

void client_calls::call_own_user(command_ref ref, const person& by,
                                 frame::op op, continuation then) {
  const bool is_page = frame::declaration_of(op).is_paged;
  user_call call{by.user, client_.session, std::move(op)};
  call.provenance = client_.provenance;
  call.hides_strangers = !by.may_find();
  if (is_page)
    call.by = cancellation();
  begin(by.user.value(),
        {caf::make_message(std::move(call)), ref, std::move(then)});
}

void client_calls::call_list(command_ref ref, read_list request,
                             continuation then) {
  request.user = client_.user;
  request.by = cancellation();
  begin({}, {caf::make_message(std::move(request)), ref, std::move(then)});
}

void client_calls::call_log(command_ref ref, shard_id shard,
                            const command& command, continuation then) {
  begin({}, {caf::make_message(make_proposal(shard, command)), ref,
             std::move(then)});
}

cancel_token client_calls::cancellation() {
  if (!cancel_token_)
    cancel_token_ = cancel_token::of_client();
  return cancel_token_;
}

void client_calls::begin(std::string key, call call) {
  const auto now = mono_now(client_.self);
  call.asked_at = now;
  const auto id = calls_.add(std::move(key), std::move(call), now);
  if (calls_.ready(id))
    due_.push_back(id);
}

void client_calls::wake() {
  client_.services->admission->admit_waiting(mono_now(client_.self));
  answer_held(mono_now(client_.self));
  reject_waiting_pages();
  make_due(calls_.wake(mono_now(client_.self)));
  arm_tick();
}

/// Null if the call takes no room in the window: it is not for a conversation,
/// or it is a mark.
const conv_id* client_calls::conversation_of(ticket id) {
  const auto& message = calls_.call(id).message;
  return message.match_elements<conv_call>()
             && !is_mark(message.get_as<conv_call>(0).op)
           ? &message.get_as<conv_call>(0).conv
           : nullptr;
}

/// In a full window, a call waits only for those of its own connection.
bool client_calls::fits_window(ticket id) const {
  return *client_.services->calls_sent < limits::thread_calls_max
         || (sent_ < limits::connection_calls_min
             && calls_.earlier(id, [](const call&) { return true; })
                  == nullptr);
}

void client_calls::count_sent() {
  ++sent_;
  if (++*client_.services->calls_sent >= limits::thread_calls_max)
    client_.node().status.overload.report(mono_now(client_.self));
}

std::size_t client_calls::count_unanswered() const {
  auto count = sent_;
  for (const auto& [conv, ids] : delayed_)
    count += ids.size();
  return count;
}

void client_calls::count_outcome(ticket id) {
  client_.page_bytes.set(client_.page_bytes.bytes()
                         - reserved_bytes_of(calls_.call(id)));
  leased_calls_ -= keeps_lease(calls_.call(id)) ? 1 : 0;
  if (conversation_of(id) != nullptr) {
    --sent_;
    --*client_.services->calls_sent;
  }
}

void client_calls::return_lease() {
  if (const auto held = std::exchange(lease_, std::nullopt))
    client_.services->admission->leave(*held, mono_now(client_.self));
}

/// Afterwards, the connection either has a lease or waits for one.
void client_calls::ask_for_admission() {
  const auto now = mono_now(client_.self);
  if (lease_ && now < lease_->ends)
    return;
  return_lease();
  auto& queue = *client_.services->admission;
  lease_ = queue.try_enter(admitted_as_, now);
  if (lease_)
    return;
  // The queue has no timer of its own to notice that leases have ended.
  const auto wake_after_lease = [this] {
    caf::anon_send(client_.services->relay,
                   wake_me{std::uint32_t{in_ms(limits::admission_lease)}},
                   connection_actor{client_.self});
  };
  wake_after_lease();
  ++client_.node().metrics.frames.sends_delayed;
  waiter_ = queue.wait(admitted_as_, [=, this](admission_queue::lease granted) {
    lease_ = granted;
    if (const auto time = mono_now(client_.self);
        time - now >= in_ms(limits::call_wait_max))
      client_.node().status.overload.report(time);
    caf::anon_send(connection_actor{client_.self}, caf::tick_atom_v);
    wake_after_lease();
  });
}

/// Writes do not wait for admission. If the check of their token did, a session
/// that has missed its logout could go on writing.
void client_calls::admit_token_checks(tickets& admitted) {
  std::erase_if(unadmitted_, [&](ticket id) {
    const bool is_check = calls_.call(id).message.match_elements<check_token>();
    if (is_check)
      admitted.push_back(id);
    return is_check;
  });
  if (unadmitted_.empty())
    client_.services->admission->cancel(waiter_);
}

/// Reserves memory before a page is read, because pages could otherwise pile up
/// in mailboxes. Takes the calls that must wait for room out of `admitted`.
void client_calls::reserve_pages(tickets& admitted) {
  std::erase_if(admitted, [this](ticket id) {
    const auto bytes = reserved_bytes_of(calls_.call(id));
    if (bytes == 0)
      return false;
    if (!client_.page_bytes.has_room(limits::page_buffer_share)) {
      waiting_pages_.push_back(id);
      return true;
    }
    client_.page_bytes.set(client_.page_bytes.bytes() + bytes);
    no_room_since_.reset();
    return false;
  });
  if (waiting_pages_.empty())
    return;
  const auto now = mono_now(client_.self);
  no_room_since_ = no_room_since_.value_or(now);
  client_.arm_tick(now + in_ms(limits::buffer_sweep_interval));
}

void client_calls::reject_waiting_pages() {
  if (!no_room_since_
      || mono_now(client_.self) - *no_room_since_
           < in_ms(limits::page_room_wait_max)
      || client_.page_bytes.has_room(limits::page_buffer_share))
    return;
  for (const auto id : std::exchange(waiting_pages_, {})) {
    tickets next;
    finish(calls_.finish(id, true, next), nullptr,
           caf::make_error(errc::rate_limited, std::string{buffer_quota_text}));
    make_due(next);
  }
}

/// The due calls, without those that wait for admission or for memory.
client_calls::tickets client_calls::take_admitted() {
  if (!waiting_pages_.empty()
      && client_.page_bytes.has_room(limits::page_buffer_share))
    make_due(std::exchange(waiting_pages_, {}));
  auto admitted = lease_ ? std::exchange(unadmitted_, {}) : tickets{};
  for (const auto id : std::exchange(due_, {})) {
    const bool can_wait = needs_admission(calls_.call(id));
    if (can_wait && unadmitted_.empty())
      ask_for_admission();
    (can_wait && !lease_ ? unadmitted_ : admitted).push_back(id);
  }
  if (!admitted.empty() && !unadmitted_.empty())
    admit_token_checks(admitted);
  reserve_pages(admitted);
  for (const auto id : admitted)
    leased_calls_ += keeps_lease(calls_.call(id)) ? 1 : 0;
  if (leased_calls_ == 0)
    return_lease();
  return admitted;
}

client_calls::tickets client_calls::take_due() {
  auto due = take_admitted();
  std::erase_if(due, [this](ticket id) {
    const auto* conv = conversation_of(id);
    if (conv == nullptr)
      return false;
    if (delayed_.contains(*conv) || !fits_window(id)) {
      delayed_[*conv].insert(id);
      ++client_.node().metrics.frames.sends_delayed;
      return true;
    }
    count_sent();
    return false;
  });
  while (const auto id = take_delayed())
    due.push_back(*id);
  return due;
}

/// The oldest call that fits into the window now.
std::optional<client_calls::ticket> client_calls::take_delayed() {
  std::optional<ticket> oldest;
  for (const auto& [conv, ids] : delayed_)
    if (const auto id = *ids.begin();
        id < oldest.value_or(id + 1) && fits_window(id))
      oldest = id;
  if (!oldest)
    return std::nullopt;
  const auto position = delayed_.find(*conversation_of(*oldest));
  position->second.erase(*oldest);
  if (position->second.empty())
    delayed_.erase(position);
  count_sent();
  return oldest;
}

bool client_calls::is_behind(const conv_id& conv) {
  const auto i = delayed_.find(conv);
  return i != delayed_.end()
         && mono_now(client_.self) - calls_.call(*i->second.begin()).asked_at
              > in_ms(limits::call_wait_max);
}

const caf::message& client_calls::message_to_send(ticket id) {
  name_earlier_message(id);
  return calls_.call(id).message;
}

void client_calls::answered(ticket id, const frame::reply& reply) {
  // An append that has overtaken the retry of an earlier one tries again, too.
  if (const auto* stream = std::get_if<frame::stream_reply>(&reply);
      stream != nullptr && stream->error == errc::gap
      && calls_.earlier(id, [](const call&) { return true; }) != nullptr)
    return failed(id, caf::make_error(errc::unavailable));
  count_outcome(id);
  tickets next;
  finish(calls_.finish(id, true, next), &reply, {});
  make_due(next);
}

void client_calls::finish(const call& done, const frame::reply* reply,
                          const caf::error& why) {
  const auto code = to_errc(why);
  if (reply != nullptr)
    commands_.pay(reply->units);
  else if (!client_.closing
           && (code == errc::unavailable || code == errc::timeout))
    client_.node().events.add(
      log_level::warning, "retry_given_up", {},
      "client commands timed out waiting for a shard leader: check that a "
      "quorum of nodes is up and connected (caucus admin status)");
  if (!client_.out)
    return;
  if (done.then)
    done.then(reply, why);
  else if (reply != nullptr)
    commands_.answer(done.ref, *reply);
  else
    commands_.pass_error(done.ref, why);
}

void client_calls::make_due(const tickets& ids) {
  due_.insert(due_.end(), ids.begin(), ids.end());
}

/// Messages do not wait for each other's answers. So a message names the one
/// before it, and the store refuses it while that one waits for a retry.
void client_calls::name_earlier_message(ticket id) {
  auto& own = calls_.call(id);
  const auto* send = as_send(own);
  if (send == nullptr)
    return;
  std::optional<message_key> key;
  if (const auto* earlier = calls_.earlier(id, as_send)) {
    const auto* before = as_send(*earlier);
    key = {before->user, std::get<frame::msg_send>(before->op).cid};
  }
  if (key || send->follows)
    own.message.get_mutable_as<conv_call>(0).follows = std::move(key);
}

/// Like `sudo`: an admin who chats leaves no line in the audit log, and one who
/// does what a member may not do always leaves one. True if the call goes on.
bool client_calls::escalate(ticket id, errc why) {
  auto& own = calls_.call(id);
  if (client_.closing || (why != errc::conv_not_found && why != errc::forbidden)
      || !std::exchange(own.may_escalate, false))
    return false;
  auto& call = own.message.get_mutable_as<conv_call>(0);
  call.privileged = true;
  commands_.audit(own.ref, call.op,
                  call.user == client_.user ? user_id{} : call.user);
  due_.push_back(id);
  return true;
}

void client_calls::failed(ticket id, const caf::error& why) {
  count_outcome(id);
  auto code = to_errc(why);
  if (escalate(id, code))
    return;
  if (!client_.closing
      && calls_.failed(id, code, mono_now(client_.self), client_.rng)) {
    arm_tick();
    return;
  }
  tickets next;
  auto done = calls_.finish(id, !retryable(code), next);
  if (code == errc::conv_not_found && !client_.closing) {
    // A fixed delay, so that the time does not reveal whether it exists.
    const auto due = done.asked_at + in_ms(limits::not_found_time);
    held_.emplace(due, std::pair{std::move(done), why});
    arm_tick();
  } else {
    finish(done, nullptr, code == to_errc(why) ? why : caf::make_error(code));
  }
  make_due(next);
}

void client_calls::answer_held(mono_ms now) {
  while (!held_.empty() && held_.begin()->first <= now) {
    const auto held = held_.extract(held_.begin());
    finish(held.mapped().first, nullptr, held.mapped().second);
  }
}

void client_calls::arm_tick() {
  auto due = calls_.due();
  if (!held_.empty())
    due = std::min(due.value_or(held_.begin()->first), held_.begin()->first);
  if (due)
    client_.arm_tick(*due);
}

} // namespace caucus
