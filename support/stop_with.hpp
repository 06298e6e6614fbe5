// Turns the text of an error into an exception.
#pragma once

#include <stdexcept>
#include <string>

namespace caucus {

/// Ends a start, a restore or a repair. The public function catches the
/// exception and reports `why`, which is one line.
[[noreturn]] inline void stop_with(const std::string& why) {
  throw std::runtime_error{why};
}

/// The same, unless `error` is empty.
inline void stop_if(const std::string& error, const std::string& where = {}) {
  if (!error.empty())
    stop_with(where + error);
}

} // namespace caucus
