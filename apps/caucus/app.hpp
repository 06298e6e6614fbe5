// Runs the `caucus` CLI with the arguments of `main`.
#pragma once

namespace caucus::cli {

/// Runs the subcommand and returns the exit code: 0 for success, 1 for failure,
/// 2 for invalid options, and 3 for partial success, such as a backup that may
/// lack the newest messages. `admin status` uses Nagios exit codes instead.
/// Results go to stdout, progress and errors to stderr. Never throws.
[[nodiscard]] int run(int argc, const char* const* argv);

} // namespace caucus::cli
