// Caches the discovered addresses of other nodes.
#pragma once

#include "model/limits/cluster.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>

namespace caucus::net {

/// An address expires limits::discovery_memory after it was last added.
/// Addresses learned only by multicast (`is_rumour`) can be forged by any host
/// on the network, so they have a separate size limit. At either limit, a new
/// address evicts the oldest.
class address_book {
public:
  void add(const std::string& address, mono_ms now, bool is_rumour = false) {
    auto& entries = is_rumour ? rumours_ : trusted_;
    entries[address] = now;
    if (entries.size() > (is_rumour ? limits::discovery_rumours_max
                                    : limits::discovery_addresses_max))
      entries.erase(std::ranges::min_element(
        entries, {}, [](const auto& entry) { return entry.second; }));
  }

  [[nodiscard]] std::set<std::string> list(mono_ms now) const {
    std::set<std::string> addresses;
    for (const auto* entries : {&trusted_, &rumours_})
      for (const auto& [address, added] : *entries)
        if (now < added + in_ms(limits::discovery_memory))
          addresses.insert(address);
    return addresses;
  }

private:
  std::map<std::string, mono_ms> trusted_;
  std::map<std::string, mono_ms> rumours_;
};

} // namespace caucus::net
