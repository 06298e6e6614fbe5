// Formats and rate-limits the records of the audit log.
#include "actors/runtime/audit_log.hpp"

#include "actors/runtime/audit_queue.hpp"
#include "model/limits/audit.hpp"

#include <utility>

namespace caucus {

namespace {

std::string format_audit_event(const audit_event& event) {
  std::string text;
  const auto append = [&text](std::string_view key, std::string_view value) {
    if (!value.empty())
      text.append(text.empty() ? "" : " ").append(key).append(value);
  };
  append("by=", event.by);
  append("role=", event.role);
  append("", event.action);
  append("credential=", event.credential);
  append("via=", event.via);
  append("address=", event.address);
  return storage::escape_audit_text(text);
}

std::string format_audit_outcome(errc outcome) {
  // `outcome=` is an error code, and clients see these as reasons.
  if (outcome == errc::muted || outcome == errc::slow_mode
      || outcome == errc::bad_new_otp)
    outcome = without_reason(outcome);
  return outcome == errc::none ? "ok" : to_string(outcome);
}

} // namespace

std::string name_credential(const token_facts& token) {
  if (token.issuer == key_issuer())
    return "key";
  return token.serial != 0 ? "login:" + std::to_string(token.hash) : "token";
}

audit_receipt_ptr audit_log::write(const std::string& fields,
                                   audit_kind kind) const {
  const auto disk = queue.get();
  auto receipt = disk ? disk->add(fields, kind) : nullptr;
  sink("msg=audit " + fields);
  return receipt;
}

audit_receipt_ptr audit_log::add(const audit_event& event, errc outcome) const {
  return write(format_audit_event(event)
                 + " outcome=" + format_audit_outcome(outcome),
               event.kind);
}

bool audit_log::add_limited(const audit_event& event, errc outcome,
                            std::uint64_t source, rate_bucket::time now) const {
  constexpr auto limit = rate::per_minute(limits::audit_failures_per_minute);
  if (buckets_[source % buckets_.size()].take(limit, now) != 0)
    return false;
  auto failure = event;
  failure.kind = audit_kind::event;
  add(failure, outcome);
  return true;
}

std::uint32_t audit_log::take_grant(const std::string& caller,
                                    const rate& limit, std::size_t bytes,
                                    rate_bucket::time now) const {
  const std::lock_guard lock{grants_mutex_};
  if (grant_buckets_.size() > sweep_size_) {
    std::erase_if(grant_buckets_,
                  [now](const auto& one) { return one.second.is_full(now); });
    sweep_size_ = 2 * grant_buckets_.size() + 64;
  }
  const auto cost = 1 + bytes / limits::audit_grant_bytes;
  return grant_buckets_[caller].take(limit, now,
                                     static_cast<std::uint32_t>(cost));
}

audit_refusal audit_log::admit_grant(const audit_event& event,
                                     rate_bucket::time now) const {
  using storage::audit_room;
  constexpr std::chrono::hours hour{1};
  constexpr auto usual = rate::per_minute(limits::audit_grants_per_minute);
  constexpr auto slow
    = rate::of(limits::audit_grants_per_hour_over_quota, hour, hour);
  const auto fields = format_audit_event(event);
  const auto caller = storage::find_audit_caller(fields);
  const auto disk = queue.get();
  const auto room = disk ? disk->find_room(caller) : audit_room::enough;
  audit_refusal refusal;
  if (room == audit_room::none)
    refusal
      = {errc::rate_limited, "the audit log has no room for more access grants",
         static_cast<std::uint32_t>(in_ms(hour))};
  else if (room == audit_room::over_quota)
    refusal = {errc::rate_limited,
               "your access grants have filled your quota in the audit log",
               take_grant(caller.name + '!', slow, fields.size(), now)};
  else if (event.role == "member")
    refusal = {errc::rate_limited, "too many access grants",
               take_grant(caller.name, usual, fields.size(), now)};
  if (refusal.retry_after_ms == 0)
    return {};
  add_limited(event, refusal.code, stable_hash(event.by), now);
  return refusal;
}

std::uint32_t audit_log::find_event_wait(const audit_event& event) const {
  const auto disk = queue.get();
  return disk ? disk->find_event_wait(
           storage::find_audit_caller(format_audit_event(event)))
              : 0;
}

audited_request::audited_request(const audit_log& log, const audit_event& event)
  : log_(log), request_("request=" + std::to_string(++log.last_request_)),
    fields_(format_audit_event(event) + ' ' + request_),
    receipt_(log.write(fields_, event.kind)) {}

audited_request::~audited_request() {
  write_outcome("unknown");
}

void audited_request::finish(errc outcome, std::string_view learned) {
  write_outcome(format_audit_outcome(outcome), learned);
}

void audited_request::write_outcome(std::string_view outcome,
                                    std::string_view learned) {
  if (fields_.empty())
    return;
  // A request may have named the field already.
  if (fields_.find(' ' + std::string{learned} + ' ') != std::string::npos)
    learned = {};
  const auto result = (learned.empty() ? "" : " ")
                      + storage::escape_audit_text(learned)
                      + " outcome=" + std::string{outcome};
  if (receipt_)
    log_.queue.get()->add_result(receipt_, request_ + result);
  log_.sink("msg=audit_result " + std::exchange(fields_, {}) + result);
}

} // namespace caucus
