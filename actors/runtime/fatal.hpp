// The callback with which an actor reports a fatal error.
#pragma once

#include <functional>
#include <string_view>

namespace caucus {

/// Call once, with a log line, when the disk has failed or returned bad data.
/// The process exits and recovers by log replay, so do no more work afterwards.
/// `damaged` means that the database is corrupt (io_error::damaged): a restart
/// will not help, and recovery advice is logged. Thread safe.
using fatal_handler = std::function<void(std::string_view line, bool damaged)>;

} // namespace caucus
