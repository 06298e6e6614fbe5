// The status text and emoji in a user's profile.
//
// This struct is stored on disk, so new fields must be appended and have a
// default (support/codec.hpp).
#pragma once

#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <optional>
#include <string>

namespace caucus {

struct custom_status {
  static constexpr version_number added_in = 6;

  std::string text{};
  std::string emoji{};
  unix_ms until_ms = 0; // 0: it has no end

  [[nodiscard]] bool is_empty() const noexcept {
    return text.empty() && emoji.empty();
  }

  bool operator==(const custom_status&) const = default;
};

/// An ended status stays stored until the next change of the profile, but no
/// client may receive it.
[[nodiscard]] inline bool has_ended(const std::optional<custom_status>& status,
                                    unix_ms now_ms) noexcept {
  return status && status->until_ms != 0 && status->until_ms <= now_ms;
}

} // namespace caucus
