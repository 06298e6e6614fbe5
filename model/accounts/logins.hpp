// What a person sees of each of their logins (decision 0124).
#pragma once

#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace caucus {

/// Stands for all logins from before the list, whose tokens no row describes.
inline constexpr std::uint64_t earlier_logins_id = 0;

/// A login begins with a password or a single sign-on, and lasts across the
/// renewals of its token.
struct login_info {
  static constexpr version_number added_in = 3;

  std::uint64_t id = 0; // the `token_facts::hash` of all its tokens
  unix_ms began_ms = 0;
  unix_ms renewed_ms = 0; // when it got its newest token
  unix_ms expires_ms = 0; // of that token
  /// Who asked for that token. The client chooses `agent`.
  std::string address{};
  std::string agent{};
  /// Its first token is from before the list, and so has no serial.
  bool is_adopted = false;

  bool operator==(const login_info&) const = default;
};

/// A login, and what the user's devices say about it. Never stored.
struct login_state {
  static constexpr version_number added_in = 3;

  login_info login{};
  bool has_pushes = false; // it has registered a push device

  /// Pushes outlast a token. So the list shows an expired login while it has a
  /// device, or a thief could read along unseen.
  [[nodiscard]] bool is_over(unix_ms now) const {
    return login.expires_ms <= now && !has_pushes;
  }

  /// What `expire_logins` leaves of the login.
  [[nodiscard]] login_info kept_at(unix_ms now) const {
    auto kept = login;
    if (login.expires_ms <= now)
      kept.address.clear();
    if (is_over(now)) // the list no longer shows it
      kept.agent.clear();
    return kept;
  }
};

struct user_logins {
  static constexpr version_number added_in = 3;

  std::vector<login_state> all{}; // the last renewed one last
};

} // namespace caucus
