// Tracks a client's commands in flight and writes their responses.
#include "actors/connection/client_commands.hpp"

#include "actors/connection/ended_statuses.hpp"
#include "actors/connection/operator_privacy.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/audit_steps.hpp"
#include "actors/services/requests.hpp"
#include "net/protocol/frame_codec.hpp"
#include "support/invariant.hpp"

namespace caucus {

namespace {

/// The conversation that a command has created or joined without naming it.
conv_id find_new_conversation(const frame::reply& reply) {
  if (const auto* created = get_if<frame::conv_created>(&reply))
    return created->conv;
  const auto* accepted = get_if<frame::invite_accepted>(&reply);
  return accepted != nullptr ? accepted->conv : conv_id{};
}

} // namespace

command_ref client_commands::make_ref(const frame::command& command) const {
  return {.rid = command.rid,
          .stats = &client_.node().metrics.commands.row_of(command.op),
          .since = client_.now()};
}

/// Paginated reads have a lower concurrency limit than other commands, which
/// bounds the memory used by a client that requests pages but never reads its
/// socket.
bool client_commands::admit(const frame::op& op) {
  const bool is_page = frame::declaration_of(op).is_paged;
  if (in_flight_ >= limits::in_flight_max
      || (is_page && pages_ >= limits::pages_in_flight_max)
      || !client_.quota.begin_command(limits::user_in_flight_max))
    return false;
  ++in_flight_;
  pages_ += is_page ? 1 : 0;
  return true;
}

void client_commands::enqueue(queued_command&& queued, std::string subject,
                              bool is_barrier, std::size_t bytes) {
  queued.is_behind_others = is_barrier || order_.has_unfinished(subject);
  // If the command runs on behalf of another user (`as` or `from`), look that
  // user up only after earlier commands for them, which may change their
  // permissions.
  const auto& other = named_user(queued.command);
  const auto lookup = other.value().empty()
                        ? 0
                        : order_.add(other.value(), overlaps::with_reads,
                                     {.command = {}, .by = {other}});
  const auto overlap = frame::declaration_of(queued.command.op).overlap;
  const auto id
    = order_.add(std::move(subject), overlap, std::move(queued), bytes);
  if (is_barrier)
    order_.make_barrier(id);
  if (lookup != 0)
    order_.at(lookup).looks_up_for = id;
  order_.release(lookup != 0 ? lookup : id);
}

audit_event client_commands::make_audit_event(const frame::op& op,
                                              const user_id& as) const {
  return {client_.user.value(),
          client_.is_operator ? "operator" : to_string(client_.role),
          audit_text(op, as),
          name_credential(client_.token),
          net::address_text(client_.out ? client_.out->address() : 0),
          client_.key_behind_token().value(),
          audit_kind_of(client_.role, op)};
}

void client_commands::audit_denial(const frame::command& command) const {
  const auto event = make_audit_event(command.op, command.as);
  if (!client_.node().audit.add_limited(event, errc::forbidden,
                                        stable_hash(event.by), client_.now()))
    client_.node().events.add(log_level::warning, "audit_lines_dropped", {},
                              "too many denied commands, the last from "
                                + event.by);
}

const audited_request& client_commands::begin_audit(command_ref ref,
                                                    const audit_event& event) {
  return audited_
    .emplace_front(std::piecewise_construct, std::tie(ref.ticket),
                   std::tie(client_.node().audit, event))
    .second;
}

void client_commands::audit(command_ref ref, const frame::op& op,
                            const user_id& as) {
  // An admin's second attempt, with admin permissions, is already logged.
  if (is_audited_for_everyone(audit_rule_of(op))
      || (holds_alternative<frame::invite_revoke>(op) && as.value().empty()))
    for (const auto& entry : audited_)
      if (entry.first == ref.ticket)
        return;
  begin_audit(ref, make_audit_event(op, as));
}

/// Removals and operators' reads run although their records would be lost.
std::uint32_t client_commands::find_audit_wait(const frame::op& op) const {
  const bool can_wait = frame::declaration_of(op).does == effect::reads
                        || holds_alternative<frame::conv_create>(op)
                        || holds_alternative<frame::conv_join>(op);
  if (!can_wait || client_.is_operator || client_.role == user_role::service)
    return 0;
  return client_.node().audit.find_event_wait(make_audit_event(op, {}));
}

expected<audit_receipt_ptr, frame::failure>
client_commands::audit_at_start(command_ref ref,
                                const frame::command& command) {
  const auto event = make_audit_event(command.op, command.as);
  if (event.kind == audit_kind::grant)
    if (const auto why = client_.node().audit.admit_grant(event, client_.now());
        why.code != errc::none)
      return unexpected{
        frame::failure{why.code, std::string{why.text}, why.retry_after_ms}};
  if (const auto wait = find_audit_wait(command.op); wait != 0)
    return unexpected{frame::failure{
      errc::rate_limited,
      "your records have filled your quota in the audit log", wait}};
  return begin_audit(ref, event).receipt();
}

task<> client_commands::audit_as_grant(command_ref ref, const frame::op& op,
                                       const user_id& as, errc first_outcome) {
  finish_audit(ref, first_outcome);
  auto event = make_audit_event(op, as);
  event.action += " privileged=true";
  event.kind = audit_kind::grant;
  if (const auto why = client_.node().audit.admit_grant(event, client_.now());
      why.code != errc::none)
    return failed_task(error_with(why.code, why.text));
  return wait_for_record(client_.self, client_.node(),
                         begin_audit(ref, event).receipt());
}

void client_commands::finish_audit(command_ref ref, errc outcome,
                                   std::string_view learned) {
  for (auto& [ticket, request] : audited_)
    if (ticket == ref.ticket)
      request.finish(outcome, learned);
  audited_.remove_if(
    [&](const auto& entry) { return entry.first == ref.ticket; });
}

void client_commands::respond(command_ref ref, const frame::reply& reply) {
  if (auto why = frame::failure_in(reply))
    return fail(ref, std::move(*why));
  if (const auto* found = get_if<frame::match_page>(&reply);
      found != nullptr && found->incomplete)
    ++client_.node().metrics.incomplete_searches;
  auto shown
    = client_.is_operator ? std::nullopt : hide_operator_accounts(reply);
  if (!shown && ref.is_borrowed_operator)
    shown = hide_preferences(reply);
  if (!shown)
    shown = hide_ended_statuses(reply, client_.node().now());
  // Encode a paginated result even if the client asked for no response, because
  // its rate-limit cost depends on the encoded size.
  auto text = ref.rid || ref.is_page
                ? net::encode_reply(ref.rid.value_or(0), shown ? *shown : reply)
                : std::string{};
  const auto bytes = text.size();
  if (ref.rid)
    client_.push(std::move(text));
  client_.throttle.on_success();
  if (const auto conv = find_new_conversation(reply); !conv.value().empty())
    finish_audit(ref, errc::none, "conv=" + conv.value());
  end_command(ref, errc::none, bytes);
}

/// A per-user rate limit always sets `retry_after_ms`. Without that field,
/// `rate_limited` means that a conversation is overloaded, possibly on another
/// node.
bool client_commands::is_due_to_overload(const frame::failure& why) const {
  if (why.code == errc::rate_limited && why.retry_after_ms == 0)
    return true;
  return (why.code == errc::rate_limited || why.code == errc::unavailable
          || why.code == errc::too_many_in_flight)
         && client_.is_node_overloaded();
}

void client_commands::fail(command_ref ref, frame::failure why) {
  const bool is_overload = is_due_to_overload(why);
  if (why.text.empty())
    why.text = describe(why.code);
  if (why.code == errc::overloaded)
    why.code = errc::unavailable;
  if ((why.code == errc::unavailable || why.code == errc::rate_limited)
      && why.retry_after_ms == 0) {
    std::uniform_int_distribution wait{in_ms(limits::unavailable_wait_min),
                                       in_ms(limits::unavailable_wait_max)};
    why.retry_after_ms = static_cast<std::uint32_t>(wait(client_.rng));
  }
  if (is_overload
      && client_.throttle.on_rejection(in_ms(ref.since), why.retry_after_ms,
                                       mono_now(client_.self)))
    ++client_.node().metrics.frames.read_pauses;
  client_.push(net::encode_failure(ref.rid, why));
  end_command(ref, why.code, 0);
}

void client_commands::pass_error(command_ref ref, const caf::error& why) {
  fail(ref, {to_errc(why), text_of(why)});
}

void client_commands::charge_cost(std::size_t units) {
  if (const auto wait = client_.charge(units); wait != 0)
    throttled_until_ = mono_now(client_.self) + wait;
}

void client_commands::end_command(command_ref ref, errc code,
                                  std::size_t response_bytes) {
  client_.request_dispatch();
  if (ref.stats != nullptr) {
    const auto duration = client_.now() - ref.since;
    ref.stats->add(duration, code);
    // A command that timed out behind earlier ones is no symptom. If the server
    // was slow, those commands count.
    if (ref.own_wait <= limits::command_retry_time)
      ref.stats->add_symptoms(duration - ref.own_wait, code);
  }
  if (ref.ticket == 0)
    return;
  finish_audit(ref, code);
  charge_cost(reading{.bytes = response_bytes}.units());
  check_invariant(in_flight_ > 0 && (!ref.is_page || pages_ > 0),
                  "each command must get exactly one response");
  check_invariant(pages_ <= in_flight_,
                  "paged reads must count as commands in flight");
  pages_ -= ref.is_page ? 1 : 0;
  --in_flight_;
  client_.quota.end_commands(1);
  order_.finish(ref.ticket);
}

} // namespace caucus
