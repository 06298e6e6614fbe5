// Writes the log to stderr, one line for each event: `msg=... key=value ...`.
// Never log a message's body, a password or a token.
#pragma once

#include "actors/runtime/event_log.hpp"

#include <string>
#include <string_view>

namespace caucus::node {

/// Starts the thread that writes to stderr, and routes std::cerr through it, so
/// that a full pipe cannot block the process. Call once, before
/// `start_logging`.
void guard_stderr();

/// Sets up the logger. Call once on the main thread, before logging anything.
void start_logging(const std::string& level);

/// Logs an event that an actor has reported.
void write_event(const event_log::line& line);

/// Writes an audit log line, regardless of the log level. Thread safe.
void write_audit(const std::string& line);

/// Whether a write to stderr has blocked for limits::log_stall_time, for
/// example on a full pipe. Thread safe and non-blocking.
[[nodiscard]] bool is_log_stalled();

/// Logs a critical line, flushes the log and aborts. Use for errors that leave
/// the disk in an unknown state. If the database is `damaged`, also logs
/// recovery advice. Thread safe.
[[noreturn]] void die(std::string_view line, bool damaged);

} // namespace caucus::node
