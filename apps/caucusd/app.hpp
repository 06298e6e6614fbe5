// The entry point of caucusd.
#pragma once

namespace caucus::node {

/// Returns the exit code of the process. Call it before any thread starts.
[[nodiscard]] int run(int argc, const char* const* argv);

} // namespace caucus::node
