// Admission control for connections and HTTP requests, by client IP address.
#include "net/admission/address_guard.hpp"

#include "model/frames/cost.hpp"

namespace caucus::net {

namespace {

constexpr auto crowded_wait_ms = static_cast<std::uint32_t>(
  std::chrono::milliseconds{limits::crowded_wait}.count());

fair_share share_of_connections(std::size_t connections_max) {
  auto share = limits::connection_share;
  share.size = connections_max;
  return share;
}

rate rate_of_requests(const client_limits& chosen) {
  auto result = rate::per_second(chosen.connects_per_second);
  result.interval /= limits::request_units_per_connect;
  return result;
}

} // namespace

address_guard::address_guard(address_rules rules, const client_limits& limits,
                             std::size_t connections_max)
  : rules_(std::move(rules)),
    // The reserve never runs out, because the listener enforces the total.
    connections_(share_of_connections(connections_max), connections_max,
                 std::max(limits::protected_connections,
                          connections_max
                            * limits::guaranteed_connections_percent / 100)) {
  set_limits(limits);
}

void address_guard::set_limits(const client_limits& limits) {
  has_shares_ = limits.connections_per_address != 0;
  table_.set_limits({limits.connections_per_address,
                     rate::per_second(limits.connects_per_second),
                     rate::per_minute(limits.logins_per_minute)});
  requests_.set_limits({.uses = rate_of_requests(limits)});
}

address_guard::admission address_guard::enter(std::string_view peer, time now) {
  const auto who = rules_.key_of(peer);
  return who == 0 ? admission{} : count_connection(who, now, true);
}

address_guard::admission
address_guard::begin_request(std::string_view peer, std::string_view forwarded,
                             request_needs needs, time now) {
  const auto who = rules_.key_of(peer, forwarded);
  if (who == 0)
    return {};
  if (const auto wait = requests_.use(ip_prefix_of(who), now, 0); wait != 0)
    return {wait};
  auto request = rules_.is_proxy(peer)
                   ? count_connection(who, now, needs.is_upgrade)
                   : admission{};
  if (request.wait_ms != 0)
    return request;
  request.charged_prefix = who;
  if (!has_shares_)
    return request;
  if (needs.has_large_body && !(request.body = large_bodies_.acquire(who)))
    return {crowded_wait_ms};
  if (needs.is_sso && !(request.sso_slot = sso_requests_.acquire(who)))
    return {crowded_wait_ms};
  return request;
}

void address_guard::charge(const admission& request, std::size_t bytes,
                           time now) {
  if (request.charged_prefix != 0)
    owe(request.charged_prefix,
        static_cast<std::uint32_t>(1 + bytes / read_bytes_per_unit), now);
}

address_guard::admission
address_guard::count_connection(address_key who, time now, bool is_new) {
  ip_prefix_slots::slot slot;
  if (has_shares_ && !(slot = connections_.acquire(who)))
    return {crowded_wait_ms};
  auto entered = table_.enter(who, now, is_new);
  if (entered.wait_ms != 0)
    return {entered.wait_ms};
  return {0, {std::move(entered.held), std::move(slot)}};
}

} // namespace caucus::net
