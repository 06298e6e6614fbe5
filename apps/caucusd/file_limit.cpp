// See getrlimit(2).
#include "apps/caucusd/file_limit.hpp"

#include "model/limits.hpp"

#include <sys/resource.h>

#include <limits>

namespace caucus::node {

std::size_t raise_file_limit() {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0)
    return limits::files_min;
  const auto before = files.rlim_cur;
  files.rlim_cur = files.rlim_max;
  if (::setrlimit(RLIMIT_NOFILE, &files) != 0)
    files.rlim_cur = before;
  return files.rlim_cur == RLIM_INFINITY
           ? std::numeric_limits<std::size_t>::max()
           : static_cast<std::size_t>(files.rlim_cur);
}

} // namespace caucus::node
