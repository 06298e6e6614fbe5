// Runs the `caucus` CLI with the arguments of `main`.
#pragma once

namespace caucus::cli {

/// Runs the sub-command and returns the exit code of the process: 0 success,
/// 1 failure, 2 wrong flags, 3 a complete backup that may lack new messages.
/// Results go to stdout, progress and errors to stderr. Never throws.
[[nodiscard]] int run(int argc, const char* const* argv);

} // namespace caucus::cli
