// Names threads, for `top -H` and debuggers.
#pragma once

#include <algorithm>
#include <pthread.h>
#include <string>
#include <string_view>

namespace caucus {

/// Names the calling thread: `log_writer` becomes `log-writer`. Linux keeps 15
/// characters. Threads that this one starts inherit the name.
inline void name_this_thread(std::string_view name) {
  std::string shown{name.substr(0, 15)};
  std::ranges::replace(shown, '_', '-');
  pthread_setname_np(pthread_self(), shown.c_str());
}

} // namespace caucus
