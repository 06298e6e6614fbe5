// Formats and rate-limits the lines of the audit log.
#include "actors/runtime/audit_log.hpp"

#include <utility>

namespace caucus {

namespace {

std::string format_audit_event(const audit_event& event) {
  std::string text;
  const auto append = [&text](std::string_view key, std::string_view value) {
    if (!value.empty())
      text.append(" ").append(key).append(value);
  };
  append("by=", event.by);
  append("role=", event.role);
  append("", event.action);
  append("credential=", event.credential);
  append("address=", event.address);
  return text;
}

std::string format_audit_outcome(errc outcome) {
  // Log these two errors under their general codes, so that the `outcome=`
  // values stay the same as in release 1.0.0.
  if (outcome == errc::muted || outcome == errc::bad_new_otp)
    outcome = without_reason(outcome);
  return outcome == errc::none ? "ok" : to_string(outcome);
}

} // namespace

std::string name_credential(const token_facts& token) {
  if (token.issuer == key_issuer())
    return "key";
  return token.serial != 0 ? "login:" + std::to_string(token.hash) : "token";
}

void audit_log::add(const audit_event& event, errc outcome) const {
  sink("msg=audit" + format_audit_event(event)
       + " outcome=" + format_audit_outcome(outcome));
}

bool audit_log::add_limited(const audit_event& event, errc outcome,
                            std::uint64_t source, rate_bucket::time now) const {
  constexpr auto limit = rate::per_minute(limits::audit_failures_per_minute);
  if (buckets_[source % buckets_.size()].take(limit, now) != 0)
    return false;
  add(event, outcome);
  return true;
}

bool audit_log::admit_grant(const audit_event& event, std::uint64_t source,
                            rate_bucket::time now) const {
  constexpr auto limit = rate::per_minute(limits::audit_grants_per_minute);
  const auto cost = 1 + event.action.size() / limits::audit_grant_bytes;
  auto& bucket = grant_buckets_[source % grant_buckets_.size()];
  return bucket.take(limit, now, static_cast<std::uint32_t>(cost)) == 0;
}

audited_request::audited_request(const audit_log& log, const audit_event& event)
  : log_(log), fields_(format_audit_event(event)
                       + " request=" + std::to_string(++log.last_request_)) {
  log_.sink("msg=audit" + fields_);
}

audited_request::~audited_request() {
  write_outcome("unknown");
}

void audited_request::finish(errc outcome) {
  write_outcome(format_audit_outcome(outcome));
}

void audited_request::write_outcome(std::string_view outcome) {
  if (!fields_.empty())
    log_.sink("msg=audit_result" + std::exchange(fields_, {})
              + " outcome=" + std::string{outcome});
}

} // namespace caucus
