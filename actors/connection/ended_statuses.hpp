// Removes the statuses that have ended from a response. The readers that load
// profiles have no clock.
#pragma once

#include "model/frames/frame.hpp"

#include <algorithm>
#include <optional>

namespace caucus {

template <class Page>
[[nodiscard]] std::optional<frame::reply>
hide_ended_statuses_in(const frame::reply& reply, unix_ms now_ms) {
  const auto* page = get_if<Page>(&reply);
  if (page == nullptr)
    return std::nullopt;
  const auto is_ended = [now_ms](const frame::profile& profile) {
    return has_ended(profile.custom, now_ms);
  };
  if (const auto& [profiles, next] = *page;
      std::ranges::none_of(profiles, is_ended))
    return std::nullopt;
  auto shown = *page;
  auto& [profiles, next] = shown;
  for (auto& profile : profiles)
    if (is_ended(profile))
      profile.custom.reset();
  return frame::reply{std::move(shown)};
}

/// Returns nothing if the response needs no change.
[[nodiscard]] inline std::optional<frame::reply>
hide_ended_statuses(const frame::reply& reply, unix_ms now_ms) {
  if (auto shown = hide_ended_statuses_in<frame::profile_page>(reply, now_ms))
    return shown;
  return hide_ended_statuses_in<frame::search_page>(reply, now_ms);
}

} // namespace caucus
