// Raises the process's open file limit.
#pragma once

#include <cstddef>

namespace caucus::node {

/// Tries to raise the soft open file limit to the hard limit, and returns the
/// resulting limit. Call once, before other threads start.
[[nodiscard]] std::size_t raise_file_limit();

} // namespace caucus::node
