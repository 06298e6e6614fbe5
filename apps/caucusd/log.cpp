// Writes the log to stderr, one line for each event.
#include "apps/caucusd/log.hpp"

#include "model/limits.hpp"
#include "storage/rocks/log_store.hpp"
#include "support/invariant.hpp"

#include <spdlog/sinks/dist_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <atomic>
#include <chrono>
#include <cstdlib>

namespace caucus::node {

namespace {

constexpr auto no_log_deadline = std::chrono::steady_clock::time_point::max();
std::atomic log_write_deadline{no_log_deadline};

/// Lets /readyz detect a blocked write to stderr. The logger waits rather than
/// dropping lines, so that the audit log stays complete.
class timed_stderr_sink final : public spdlog::sinks::dist_sink_mt {
public:
  timed_stderr_sink() {
    add_sink(std::make_shared<spdlog::sinks::stderr_sink_mt>());
  }

private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    log_write_deadline
      = std::chrono::steady_clock::now() + limits::disk_stalled;
    dist_sink::sink_it_(message);
    log_write_deadline = no_log_deadline;
  }
};

} // namespace

bool is_log_stalled() {
  return std::chrono::steady_clock::now() > log_write_deadline.load();
}

void start_logging(const std::string& level) {
  auto logger = spdlog::create<timed_stderr_sink>("caucusd");
  logger->set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v",
                      spdlog::pattern_time_type::utc);
  logger->set_level(spdlog::level::from_str(level));
  logger->flush_on(spdlog::level::info);
  const auto audit = logger->clone("audit");
  audit->set_level(spdlog::level::info);
  spdlog::register_logger(audit);
  spdlog::set_default_logger(std::move(logger));
  set_invariant_logger(
    [](std::string_view line) { spdlog::error("{}", line); });
}

void write_audit(const std::string& line) {
  if (const auto audit = spdlog::get("audit"))
    audit->info("{}", line);
}

void write_event(const event_log::line& line) {
  switch (line.level) {
    case log_level::info: spdlog::info("{}", line.text); break;
    case log_level::warning: spdlog::warn("{}", line.text); break;
    case log_level::error: spdlog::error("{}", line.text); break;
  }
}

void die(std::string_view line, bool damaged) {
  spdlog::critical("msg=fatal {}", line);
  if (damaged)
    spdlog::critical("msg=damaged_store reason=\"{}\"", storage::damage_advice);
  spdlog::shutdown();
  std::abort();
}

} // namespace caucus::node
