// Who may create an account.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace caucus {

enum class registration : std::uint8_t {
  open,   // anyone
  invite, // only users with an invite or activation link
  closed, // no self-registration: accounts come from token issuers
  last = closed,
};

/// The names used in options and in the protocol, indexed by enum value.
inline constexpr std::array<std::string_view, 3> registration_names{
  "open", "invite", "closed"};

[[nodiscard]] constexpr std::string_view to_string(registration mode) noexcept {
  return registration_names[static_cast<std::size_t>(mode)];
}

} // namespace caucus
