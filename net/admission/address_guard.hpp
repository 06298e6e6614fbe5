// Per-IP rate limits and quotas (docs/internals/entry_points.md).
#pragma once

#include "model/limits/transfers.hpp"
#include "net/admission/client_address.hpp"
#include "net/admission/ip_prefix_slots.hpp"
#include "net/admission/quota_table.hpp"

#include <string_view>

namespace caucus::net {

/// Which limited resources a request needs, as determined from its headers.
struct request_needs {
  bool is_upgrade = false;
  bool has_large_body = false;
  bool is_sso = false;
};

/// Limits connections, requests and login attempts per client IP address.
/// Clients behind a reverse proxy share its TCP connections, so each proxied
/// request counts as one connection while it is in flight. Thread safe. Must
/// outlive every `pass` that it returns.
class address_guard {
public:
  using table = quota_table<address_key>;
  using time = table::time;

  /// RAII handle that counts one open connection against the limits. An empty
  /// handle counts nothing.
  struct pass {
    table::pass of_address{};
    ip_prefix_slots::slot of_ip_prefix{};

    /// 0 if the quota per IP prefix does not apply.
    [[nodiscard]] address_key ip_prefix() const noexcept {
      return of_ip_prefix ? of_ip_prefix.get_deleter().prefix : 0;
    }

    explicit operator bool() const noexcept {
      return of_address || of_ip_prefix;
    }
  };

  struct admission {
    /// 0 if admitted. Otherwise the time after which the client may retry.
    std::uint32_t wait_ms = 0;
    pass held{};
    // The fields below apply to HTTP requests, so only `begin_request` sets
    // them.
    ip_prefix_slots::slot body{};
    ip_prefix_slots::slot sso_slot{};
    address_key charged_prefix = 0;
  };

  address_guard(address_rules rules, const client_limits& limits,
                std::size_t connections_max = limits::connections_max);

  void set_limits(const client_limits& limits);

  /// Counts a new TCP connection from `peer`, unless `peer` is a proxy.
  admission enter(std::string_view peer, time now);

  /// Admits or rejects an HTTP request. Call before reading the body.
  admission begin_request(std::string_view peer, std::string_view forwarded,
                          request_needs needs, time now);

  /// Charges a request to the rate limit of its IP prefix. Use for requests
  /// that no per-user limit covers. `bytes` is the request body size plus the
  /// response size.
  void charge(const admission& request, std::size_t bytes, time now);

  /// The address to charge for a connection's traffic between requests. Returns
  /// 0 if `peer` is exempt, for example because it is a trusted proxy.
  [[nodiscard]] address_key charged_address(std::string_view peer) const {
    return rules_.key_of(peer);
  }

  /// Charges a cost of `units` to the request rate limit of the IP prefix.
  /// Returns false, and charges nothing, if the prefix is throttled.
  [[nodiscard]] bool try_charge(address_key charged_prefix, std::uint32_t units,
                                time now) {
    return requests_.use(ip_prefix_of(charged_prefix), now, units) == 0;
  }

  void owe(address_key charged_prefix, std::uint32_t units, time now) {
    requests_.owe(ip_prefix_of(charged_prefix), now, units);
  }

  /// The client IP address of a request, even if it is exempt from limits.
  [[nodiscard]] address_key origin(std::string_view peer,
                                   std::string_view forwarded) const {
    return rules_.origin_of(peer, forwarded);
  }

  /// Counts a login attempt. Returns 0 if it is allowed, otherwise the retry
  /// delay in milliseconds.
  std::uint32_t login(std::string_view peer, std::string_view forwarded,
                      time now) {
    const auto who = rules_.key_of(peer, forwarded);
    return who == 0 ? 0 : table_.use(who, now);
  }

  [[nodiscard]] const address_rules& rules() const noexcept { return rules_; }

  [[nodiscard]] ip_prefix_slots& transfers() noexcept { return transfers_; }

private:
  admission count_connection(address_key who, time now, bool is_new);

  const address_rules rules_;
  std::atomic<bool> has_shares_{true};
  table table_{quota{}};
  table requests_{quota{}}; // keyed by IP prefix
  ip_prefix_slots connections_;
  ip_prefix_slots large_bodies_{limits::large_body_share};
  ip_prefix_slots sso_requests_{limits::sso_share};
  ip_prefix_slots transfers_{limits::transfer_share,
                             limits::reserved_transfers};
};

} // namespace caucus::net
