// Whom members can find in the directory. Admins and services find everybody.
#pragma once

#include "model/message.hpp"

namespace caucus {

enum class directory_mode : std::uint8_t {
  all = 0,    // everybody, and all open groups
  shared = 1, // people with whom they share a conversation
  off = 2,
  last = off,
};

[[nodiscard]] constexpr std::string_view
to_string(directory_mode mode) noexcept {
  return name_in({"all", "shared", "off"}, mode);
}

} // namespace caucus
