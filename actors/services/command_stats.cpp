// Latency and error metrics for client commands.
#include "actors/services/command_stats.hpp"

#include "model/limits/health.hpp"

#include <algorithm>

namespace caucus {

void command_stats::row::add(std::chrono::nanoseconds duration,
                             errc code) noexcept {
  duration_us.add(
    static_cast<std::uint64_t>(duration / std::chrono::microseconds{1}));
  if (code != errc::none && code <= errc::last)
    ++errors[static_cast<std::size_t>(without_reason(code))];
}

void command_stats::row::add_symptoms(std::chrono::nanoseconds duration,
                                      errc code) noexcept {
  if (duration > limits::slow_request)
    ++slow_by_server;
  if (is_server_error(without_reason(code)))
    ++failed_by_server;
}

std::uint64_t command_stats::row::server_errors() const noexcept {
  std::uint64_t sum = 0;
  for (std::size_t code = 0; code <= errc_max; ++code)
    if (is_server_error(static_cast<errc>(code)))
      sum += errors[code];
  return sum;
}

command_stats::command_stats() : rows_(frame::all_declarations().size() + 1) {
  for (const auto& declared : frame::all_declarations()) {
    rows_[by_index_.size()].name = declared.name;
    by_index_.push_back(&*std::ranges::find(rows_, declared.name, &row::name));
  }
  invalid().name = "invalid";
}

std::uint64_t command_stats::total() const noexcept {
  std::uint64_t sum = 0;
  for (const auto& command : rows_)
    sum += command.duration_us.count();
  return sum;
}

std::uint64_t command_stats::server_errors() const noexcept {
  std::uint64_t sum = 0;
  for (const auto& command : rows_)
    sum += command.server_errors();
  return sum;
}

} // namespace caucus
