// Which users a regular user can find in the user directory. Admins and API
// clients can always find all users.
#pragma once

#include "model/conversations/message.hpp"

namespace caucus {

enum class directory_mode : std::uint8_t {
  all = 0,    // all users and all public groups
  shared = 1, // users who share a conversation with the caller
  off = 2,
  last = off,
};

inline constexpr std::array<std::string_view, 3> directory_mode_names{
  "all", "shared", "off"};

[[nodiscard]] constexpr std::string_view
to_string(directory_mode mode) noexcept {
  return directory_mode_names[static_cast<std::size_t>(mode)];
}

} // namespace caucus
