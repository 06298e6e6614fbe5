// Limits for each client address (docs/internals/entry_points.md).
#pragma once

#include "model/limits/transfers.hpp"
#include "net/admission/client_address.hpp"
#include "net/admission/ip_prefix_slots.hpp"
#include "net/admission/quota_table.hpp"

#include <string_view>

namespace caucus::net {

/// What the head of a request says about the slots that it needs.
struct request_needs {
  bool is_upgrade = false;
  bool has_large_body = false;
  bool is_sign_on = false;
};

/// Counts connections, requests and logins by client address. Clients share the
/// connections of a proxy, so there each request counts as one while it lasts.
///
/// Thread safe. Must outlive its passes.
class address_guard {
public:
  using table = quota_table<address_key>;
  using time = table::time;

  /// Counts one connection until it is destroyed. Empty: it is not counted.
  struct pass {
    table::pass of_address{};
    ip_prefix_slots::slot of_ip_prefix{};

    explicit operator bool() const noexcept {
      return of_address || of_ip_prefix;
    }
  };

  struct admission {
    /// 0: admitted. Else refused: the client may retry after this time.
    std::uint32_t wait_ms = 0;
    pass held{};
    // Only for a request.
    ip_prefix_slots::slot body{};
    ip_prefix_slots::slot sign_on{};
    address_key payer = 0;
  };

  address_guard(address_rules rules, const client_limits& limits,
                std::size_t connections_max = limits::connections_max);

  void set_limits(const client_limits& limits);

  /// Counts a new TCP connection from `peer`, unless `peer` is a proxy.
  admission enter(std::string_view peer, time now);

  /// Call it for each request before its body is read.
  admission begin_request(std::string_view peer, std::string_view forwarded,
                          request_needs needs, time now);

  /// For a request that no user pays for. `bytes`: of its body and its answer.
  void charge(const admission& request, std::size_t bytes, time now);

  /// Who pays for a connection between its requests. 0: nobody, as for a proxy.
  [[nodiscard]] address_key payer_of(std::string_view peer) const {
    return rules_.key_of(peer);
  }

  /// Takes request units. False: the site has none, and nothing is taken.
  [[nodiscard]] bool try_charge(address_key payer, std::uint32_t units,
                                time now) {
    return requests_.use(ip_prefix_of(payer), now, units) == 0;
  }

  void owe(address_key payer, std::uint32_t units, time now) {
    requests_.owe(ip_prefix_of(payer), now, units);
  }

  /// The address behind a request, also if no limit applies to it.
  [[nodiscard]] address_key origin(std::string_view peer,
                                   std::string_view forwarded) const {
    return rules_.origin_of(peer, forwarded);
  }

  /// Counts a login attempt. Returns 0 if it may go on, else the ms to wait.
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
  table requests_{quota{}}; // by site
  ip_prefix_slots connections_;
  ip_prefix_slots large_bodies_{limits::large_body_share};
  ip_prefix_slots sign_ons_{limits::sign_on_share};
  ip_prefix_slots transfers_{limits::transfer_share,
                             limits::reserved_transfers};
};

} // namespace caucus::net
