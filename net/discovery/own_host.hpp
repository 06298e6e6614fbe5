// Chooses which of this machine's IP addresses the other nodes connect to.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace caucus::net {

/// Selects the first local address that is found to route to another node, and
/// keeps it for as long as the machine has it. A forged datagram therefore
/// cannot change a cluster member's advertised address.
class own_host {
public:
  /// `kept` is the address advertised before a restart, or empty.
  explicit own_host(std::string kept) : chosen_(std::move(kept)) {}

  /// Updates the list of local addresses with a result of `local_hosts`.
  void set_local(std::vector<std::string> hosts) {
    if (!hosts.empty())
      local_ = std::move(hosts);
  }

  /// Records that the route to another node uses the local address `source`.
  void learn(const std::string& source) {
    if (is_guess() && is_local(source))
      chosen_ = source;
  }

  [[nodiscard]] const std::string& get() const {
    return is_guess() ? local_.front() : chosen_;
  }

  [[nodiscard]] bool is_guess() const { return !is_local(chosen_); }

  [[nodiscard]] bool is_local(const std::string& host) const {
    return std::ranges::find(local_, host) != local_.end();
  }

  [[nodiscard]] const std::vector<std::string>& local() const { return local_; }

private:
  std::string chosen_;
  std::vector<std::string> local_{"127.0.0.1"}; // never empty
};

} // namespace caucus::net
