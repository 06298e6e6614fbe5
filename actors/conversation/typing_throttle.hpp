// Throttles typing indicators in large groups.
#pragma once

#include "model/ids.hpp"
#include "model/limits/presence.hpp"
#include "model/time.hpp"

#include <map>

namespace caucus {

/// Without throttling, typing traffic would grow quadratically with group size.
class typing_throttle {
public:
  /// Allows one typing start per limits::large_typing_interval for the whole
  /// group. Allows a typing stop only if the user is currently shown as typing.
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
