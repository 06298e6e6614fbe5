// Chooses which of this machine's IP addresses the other nodes connect to.
#pragma once

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace caucus::net {

/// The first address that leads to another node wins. It stays for as long as
/// the machine has it, so a stranger's datagram cannot move a member.
class own_host {
public:
  /// `kept`: the address that other nodes knew before a restart, or empty.
  explicit own_host(std::string kept) : chosen_(std::move(kept)) {}

  /// Takes a result of `local_hosts`.
  void set_local(std::vector<std::string> hosts) {
    if (!hosts.empty())
      local_ = std::move(hosts);
  }

  /// The route to another node begins at `source`.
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
