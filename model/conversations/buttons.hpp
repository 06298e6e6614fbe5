// The buttons of a message, for approvals and polls
// (docs/internals/decisions/0121-buttons.md).
//
// The structs are on disk. So new fields go at the end and have a default
// (support/codec.hpp).
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

struct button {
  static constexpr version_number added_in = 3;

  std::string id{};
  std::string label{};

  bool operator==(const button&) const = default;
};

/// Numbers are on disk: never renumber.
enum class credential_kind : std::uint8_t {
  login = 0, // a password or SSO login
  token = 1, // from a back end or an external issuer
  key = 2,   // an API key, or a service
  last = key,
};

[[nodiscard]] constexpr std::string_view
to_string(credential_kind kind) noexcept {
  constexpr std::array names{"login", "token", "key"};
  return names[static_cast<std::size_t>(kind)];
}

/// The click that has won.
struct button_decision {
  static constexpr version_number added_in = 3;

  user_id by{};
  std::string action{};
  unix_ms at_ms = 0;
  std::optional<credential_kind> credential{}; // empty before version 4
  user_id key{};         // the API key or service behind the click; empty: none
  unix_ms edited_ms = 0; // the message's version at the click; 0: not edited
  /// The body at the click. Empty until an edit replaces it in the message.
  std::string body{};

  static constexpr std::tuple added_fields{
    added_field{&button_decision::credential, 4},
    added_field{&button_decision::key, 4},
    added_field{&button_decision::edited_ms, 4},
    added_field{&button_decision::body, 4}};

  bool operator==(const button_decision&) const = default;
};

/// Without `is_once` this is a poll. Its votes are in the table `vote`, so the
/// size of this struct does not depend on the number of voters.
struct button_set {
  static constexpr version_number added_in = 3;

  std::vector<button> actions{};
  bool is_once = false;
  std::vector<user_id> allowed{};      // who may click; empty: every member
  std::vector<std::uint32_t> counts{}; // as `actions`; empty: no vote so far
  std::optional<button_decision> decision{};
  /// The action for which the reader has voted. Never on disk.
  std::string chosen{};

  /// The position in `actions`. Empty: no button has this id.
  [[nodiscard]] std::optional<std::uint32_t> find(std::string_view id) const {
    const auto found = std::ranges::find(actions, id, &button::id);
    if (found == actions.end())
      return std::nullopt;
    return static_cast<std::uint32_t>(found - actions.begin());
  }

  bool operator==(const button_set&) const = default;
};

} // namespace caucus
