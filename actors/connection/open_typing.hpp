// Tracks a connection's typing indicators, to clear them when it disconnects.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "model/limits/presence.hpp"
#include "model/time.hpp"

#include <utility>
#include <variant>
#include <vector>

namespace caucus {

/// Keeps the most recent `limits::connection_typing_max` typing indicators.
class open_typing {
public:
  /// Records a `typing` command. A service account may type on behalf of
  /// several users.
  void note(conv_call call, mono_ms now) {
    std::erase_if(open_, [&](const lease& known) {
      return known.until <= now
             || (known.end.conv == call.conv && known.end.user == call.user);
    });
    if (!std::exchange(get<frame::typing_set>(call.op).on, false))
      return open_.shrink_to_fit();
    if (open_.size() == limits::connection_typing_max)
      open_.erase(open_.begin());
    open_.push_back({std::move(call), now + in_ms(limits::typing_lease)});
  }

  /// Returns the requests that clear all typing indicators that have not
  /// expired.
  [[nodiscard]] std::vector<conv_call> take_stop_calls(mono_ms now) {
    std::vector<conv_call> ends;
    for (auto& known : std::exchange(open_, {}))
      if (known.until > now)
        ends.push_back(std::move(known.end));
    return ends;
  }

private:
  struct lease {
    conv_call end;
    mono_ms until = 0;
  };

  std::vector<lease> open_; // oldest first
};

} // namespace caucus
