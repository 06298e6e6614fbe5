// Decides whose typing a large group hears of.
#pragma once

#include "model/ids.hpp"
#include "model/limits/presence.hpp"
#include "model/time.hpp"

#include <map>

namespace caucus {

/// Without it, the events would grow with the square of the group's size.
/// Plain class.
class typing_throttle {
public:
  /// Admits one `on` in limits::large_typing_interval, and the `off` of those
  /// whom the group sees typing.
  [[nodiscard]] bool admit(const user_id& user, bool on, mono_ms now) {
    std::erase_if(shown_until_,
                  [now](const auto& shown) { return shown.second <= now; });
    if (!on)
      return shown_until_.erase(user) > 0;
    if (now < next_)
      return false;
    next_ = now + in_ms(limits::large_typing_interval);
    shown_until_[user] = now + in_ms(limits::typing_lease);
    return true;
  }

private:
  std::map<user_id, mono_ms> shown_until_;
  mono_ms next_ = 0;
};

} // namespace caucus
