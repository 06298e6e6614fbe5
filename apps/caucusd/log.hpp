// Writes the log to stderr, one line for each event: `msg=... key=value ...`.
// Never log a message's body, a password or a token.
#pragma once

#include "actors/runtime/event_log.hpp"

#include <string>
#include <string_view>

namespace caucus::node {

/// Sets up the process's logger. Main thread, once, before the first line.
void start_logging(const std::string& level);

/// Logs an event that an actor has reported.
void write_event(const event_log::line& line);

/// Logs a line of the audit log, whatever the log level is. Any thread.
void write_audit(const std::string& line);

/// Whether a write to stderr has blocked for limits::disk_stalled, for example
/// on a pipe that nobody reads. Never blocks. Any thread.
[[nodiscard]] bool is_log_stalled();

/// Logs one critical line, flushes the log and aborts. For errors after which
/// the state of the disk is unknown. If the store is `damaged`, also logs what
/// the operator can do. Any thread.
[[noreturn]] void die(std::string_view line, bool damaged);

} // namespace caucus::node
