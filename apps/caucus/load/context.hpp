// State shared by the parts of a load test.
#pragma once

#include "apps/caucus/load/client.hpp"
#include "apps/caucus/load/plan.hpp"
#include "apps/caucus/load/report.hpp"

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

namespace caucus::cli {

/// The timeout for each step before and after the measurement.
inline constexpr auto setup_max = std::chrono::seconds{120};
inline constexpr auto pause_after_rejection = std::chrono::milliseconds{100};
inline constexpr std::size_t opening_max = 64; // concurrent handshakes

struct load_context {
  using clock = timer_queue::clock;

  const load_options& options;
  cli::target target = parse_target(options.urls.front()).value();
  load_plan plan = make_plan(options);
  load_report report{};
  std::vector<account> accounts{};
  cli::loop loop{target};
  cli::client_pool client_pool{}; // must be destroyed before the loop
  // The measurement period. `to` is set only when the period ends.
  clock::time_point from = clock::time_point::max();
  clock::time_point to = clock::time_point::max();

  [[nodiscard]] bool measures(clock::time_point when) const {
    return when >= from && when < to;
  }
  void count_error(const frame_item& failure) {
    ++report.totals
        .errors[std::string{string_after(failure.text, R"("code")")}];
  }
  /// Records the acknowledgement of a message that was scheduled for `due`.
  void count_ack(clock::time_point due, clock::time_point now,
                 std::size_t listeners) {
    ++report.totals.acked;
    report.totals.expected += listeners;
    if (measures(now))
      ++report.acked;
    if (measures(due))
      report.ack.record_span(now - due);
  }
  /// Records one delivery of a message that was scheduled for `due`.
  void count_delivery(clock::time_point due, clock::time_point now) {
    ++report.totals.delivered;
    if (measures(now)) {
      ++report.delivered;
      report.recent_delivery.record_span(now - due);
    }
    if (measures(due))
      report.delivery.record_span(now - due);
  }
};

} // namespace caucus::cli
