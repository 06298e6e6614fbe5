// Writes the log to stderr, one line for each event.
#include "apps/caucusd/log.hpp"

#include "apps/caucusd/log_output.hpp"
#include "storage/rocks/log_store.hpp"
#include "support/invariant.hpp"
#include "support/last_words.hpp"

#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <cstdlib>
#include <iostream>
#include <unistd.h>

namespace caucus::node {

namespace {

/// Null before `guard_stderr`. Its thread keeps it alive.
log_output* stderr_output = nullptr;

class log_output_sink final : public spdlog::sinks::base_sink<std::mutex> {
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t line;
    formatter_->format(message, line);
    stderr_output->write({line.data(), line.size()});
  }

  void flush_() override {}
};

/// Has no buffer, so any thread may use it.
class log_output_streambuf final : public std::streambuf {
  std::streamsize xsputn(const char* text, std::streamsize size) override {
    stderr_output->write({text, static_cast<std::size_t>(size)});
    return size;
  }

  int_type overflow(int_type character) override {
    if (character != traits_type::eof())
      stderr_output->write(
        std::string(1, traits_type::to_char_type(character)));
    return traits_type::not_eof(character);
  }
};

void flush_log() {
  if (stderr_output != nullptr)
    stderr_output->flush();
}

} // namespace

bool is_log_stalled() {
  return stderr_output != nullptr && stderr_output->is_stalled();
}

void guard_stderr() {
  const auto report_drops = [](std::uint64_t lines) {
    if (const auto audit = spdlog::get("audit"))
      audit->error("msg=log_lines_dropped lines={}", lines);
  };
  // Create spdlog's registry first, so that it outlives `flush_log` at exit.
  (void)spdlog::default_logger();
  stderr_output = log_output::start(STDERR_FILENO, report_drops).get();
  std::atexit(flush_log);
  std::at_quick_exit(flush_log);
  // Never deleted, because std::cerr is flushed after static destructors run.
  static auto* const buffer = new log_output_streambuf;
  std::cerr.rdbuf(buffer);
}

void start_logging(const std::string& level) {
  auto logger = spdlog::create<log_output_sink>("caucusd");
  logger->set_pattern("%Y-%m-%dT%H:%M:%S.%eZ %l %v",
                      spdlog::pattern_time_type::utc);
  logger->set_level(spdlog::level::from_str(level));
  const auto audit = logger->clone("audit");
  audit->set_level(spdlog::level::info);
  spdlog::register_logger(audit);
  spdlog::set_default_logger(std::move(logger));
  set_invariant_logger([](std::string_view line) {
    spdlog::error("{}", line);
    flush_log(); // the process may abort next
  });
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
  flush_log();
  abort_after_last_words();
}

} // namespace caucus::node
