// Helpers that throw an error message as an exception.
#pragma once

#include "support/expected.hpp"

#include <stdexcept>
#include <string>

namespace caucus {

/// Aborts start-up, a restore or a repair. The operation's entry point catches
/// the exception and reports `why`, which must be a single line.
[[noreturn]] inline void stop_with(const std::string& why) {
  throw std::runtime_error{why};
}

/// Calls `stop_with` if `result` is an error. `where` prefixes the message.
inline void stop_on_error(const expected<void>& result,
                          const std::string& where = {}) {
  if (!result)
    stop_with(where + result.error());
}

} // namespace caucus
