// Throttles password guessing with exponential backoff.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"
#include "net/admission/client_address.hpp"
#include "support/bytes.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_map>

namespace caucus {

/// Counts wrong passwords per user and IP prefix, so that an attacker cannot
/// lock out a user on another network. Once a user's failures across all
/// prefixes reach a threshold, each prefix is throttled after its first
/// failure. Unknown usernames are counted too, so throttling does not reveal
/// which users exist.
class wrong_passwords {
public:
  /// Returns how many milliseconds `from` must wait before its next login
  /// attempt for `user`, or 0.
  [[nodiscard]] mono_ms wait(std::string_view user, net::address_key from,
                             mono_ms now) const {
    const auto* mine = find(key_of(user, from), now);
    if (mine == nullptr)
      return 0;
    const auto* all = find(key_of(user, anywhere), now);
    const auto free
      = all != nullptr && all->wrong >= limits::wrong_passwords_crowd
          ? 1
          : limits::wrong_passwords_free;
    if (mine->wrong < free)
      return 0;
    const auto doubled = std::min(mine->wrong - free, 30U);
    const auto pause
      = std::min(in_ms(limits::wrong_password_pause_min) << doubled,
                 in_ms(limits::wrong_password_pause_max));
    return std::max<mono_ms>(0, mine->last_ms + pause - now);
  }

  void add(std::string_view user, net::address_key from, mono_ms now) {
    for (const auto& key : {key_of(user, from), key_of(user, anywhere)}) {
      if (counts_.size() >= limits::wrong_passwords_max
          && !counts_.contains(key)) {
        drop_old(now);
        if (counts_.size() >= limits::wrong_passwords_max)
          counts_.erase(counts_.begin());
      }
      const bool is_recent = find(key, now) != nullptr;
      auto& entry = counts_[key];
      entry.wrong = is_recent ? entry.wrong + 1 : 1;
      entry.last_ms = now;
    }
  }

  /// Resets the failure count of this IP prefix after a correct password.
  void forget(std::string_view user, net::address_key from) {
    counts_.erase(key_of(user, from));
  }

  [[nodiscard]] std::size_t size() const noexcept { return counts_.size(); }

private:
  /// A pseudo-address that counts a user's failures across all IP addresses.
  static constexpr net::address_key anywhere = ~net::address_key{0};

  struct count {
    std::uint32_t wrong = 0;
    mono_ms last_ms = 0;
  };

  static std::string key_of(std::string_view user, net::address_key from) {
    std::string both;
    byte_writer{both}.u64(net::ip_prefix_of(from));
    both.append(user);
    return both;
  }

  /// Returns null if the counter is missing or has expired.
  [[nodiscard]] const count* find(const std::string& key, mono_ms now) const {
    const auto i = counts_.find(key);
    return i == counts_.end()
               || i->second.last_ms + in_ms(limits::wrong_passwords_kept) <= now
             ? nullptr
             : &i->second;
  }

  /// Removes expired counters. A full scan, so it runs at most once per second.
  void drop_old(mono_ms now) {
    if (now < next_drop_ms_)
      return;
    next_drop_ms_ = now + 1000;
    std::erase_if(counts_, [now](const auto& entry) {
      return entry.second.last_ms + in_ms(limits::wrong_passwords_kept) <= now;
    });
  }

  std::unordered_map<std::string, count> counts_;
  mono_ms next_drop_ms_ = 0;
};

} // namespace caucus
