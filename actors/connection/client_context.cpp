// Writes to a client's socket and charges rate-limit costs.
#include "actors/connection/client_context.hpp"

#include "actors/connection/daily_bytes.hpp"
#include "model/limits/directory.hpp"
#include "model/rights/user_rights.hpp"

#include <algorithm>

namespace caucus {

void client_context::arm_tick(mono_ms due) {
  if (tick_at && *tick_at <= due)
    return;
  tick_at = due;
  const auto wait = std::max<mono_ms>(due - in_ms(now()), 1);
  self->send(services->relay, wake_me{static_cast<std::uint32_t>(wait)},
             connection_actor{self});
}

void client_context::push(std::string text) {
  write({std::make_shared<const std::string>(std::move(text)),
         net::traffic::control,
         {},
         {}});
}

void client_context::write(const net::outgoing& frame) {
  if (out && !close_if_expired())
    out->push(frame);
}

void client_context::note_recent(const conv_id& conv) {
  if (conv.value().empty() || own_rights(rights).has(right::find)
      || std::ranges::count(recent, conv) > 0)
    return;
  if (recent.size() == limits::recent_conversations_max)
    recent.erase(recent.begin());
  recent.push_back(conv);
}

void client_context::close(net::close_code code) {
  closing = true;
  if (out)
    out->close(code);
}

bool client_context::close_if_expired() {
  const bool has_expired = is_authenticated() && expires_ms <= node().now();
  if (has_expired && !closing)
    close(net::close_code::unauthorized);
  return has_expired;
}

frame::failure client_context::charge_command(const quota_cost& cost) {
  const auto time = now();
  if (const auto wait = prepay(cost.units); wait != 0)
    return {errc::rate_limited, {}, wait};
  const auto* written = quota.bytes();
  const auto day = written != nullptr ? written->wait_ms(time) : 0;
  if (day != 0 && cost.bytes > 0)
    return {errc::quota_exceeded,
            quota_text(node().settings.get().clients.user_bytes_per_day, day),
            day};
  const auto limit
    = rate::per_second(node().settings.get().clients.commands_per_second);
  const auto wait = is_backend() ? 0 : bucket.take(limit, time);
  return {wait == 0 ? errc::none : errc::rate_limited, {}, wait};
}

void client_context::charge_ip_prefix(std::size_t rejected_bytes) {
  if (out)
    out->charge_ip_prefix(rejected_bytes + limits::input_item_bytes);
}

std::uint32_t client_context::prepay(std::size_t units) {
  const auto wait = quota.use(now(), static_cast<std::uint32_t>(units));
  if (wait == 0)
    node().metrics.units_charged.fetch_add(units, std::memory_order_relaxed);
  return wait;
}

std::uint32_t client_context::charge(std::size_t units) {
  if (units == 0)
    return 0;
  const auto time = now();
  quota.owe(time, static_cast<std::uint32_t>(units));
  node().metrics.units_charged.fetch_add(units, std::memory_order_relaxed);
  return quota.use(time, 0);
}

} // namespace caucus
