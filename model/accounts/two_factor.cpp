// Exponential back-off after incorrect one-time codes.
#include "model/accounts/two_factor.hpp"

#include "model/limits/two_factor.hpp"

#include <algorithm>

namespace caucus {

unix_ms wrong_codes::wait_ms(unix_ms now) const {
  if (count < limits::wrong_codes_free)
    return 0;
  const auto doubled = std::min(count - limits::wrong_codes_free, 30U);
  const auto pause = std::min(in_ms(limits::wrong_code_pause_min) << doubled,
                              in_ms(limits::wrong_code_pause_max));
  // The clamp is needed because clock skew between nodes can put the last
  // failed attempt (`last_ms`) after `now`.
  return std::clamp<unix_ms>(last_ms + pause - now, 0, pause);
}

} // namespace caucus
