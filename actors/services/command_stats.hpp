// Latency and error metrics for client commands.
#pragma once

#include "actors/services/power_histogram.hpp"
#include "model/error.hpp"
#include "model/frames/frame_ops.hpp"

#include <chrono>
#include <vector>

namespace caucus {

/// Whether this is a server error rather than a client error.
[[nodiscard]] constexpr bool is_server_error(errc code) noexcept {
  return code == errc::internal || code == errc::timeout
         || code == errc::unavailable;
}

/// Keeps one fixed set of metrics (a row) per command type, so clients cannot
/// increase label cardinality. Thread safe and lock-free.
class command_stats {
public:
  struct row {
    /// Records one finished command. `code` is errc::none on success.
    void add(std::chrono::nanoseconds duration, errc code) noexcept;
    /// Records a finished command for the health checks. `duration` excludes
    /// the wait for the same client's earlier commands, because the client
    /// controls that.
    void add_symptoms(std::chrono::nanoseconds duration, errc code) noexcept;
    [[nodiscard]] std::uint64_t server_errors() const noexcept;

    std::string_view name;
    power_histogram duration_us; // of successes and failures
    std::array<std::atomic<std::uint64_t>, errc_max + 1> errors{}; // by code
    std::atomic<std::uint64_t> slow_by_server{0};   // see limits::slow_request
    std::atomic<std::uint64_t> failed_by_server{0}; // see `is_server_error`
  };

  command_stats();

  [[nodiscard]] row& row_of(const frame::op& op) noexcept {
    return *by_index_[op.index()];
  }

  /// The metrics labelled `invalid`, for commands that could not be decoded.
  [[nodiscard]] row& invalid() noexcept { return rows_.back(); }

  /// Returns the metrics of each command type. If two types share a name, both
  /// are counted under the first.
  [[nodiscard]] const std::vector<row>& rows() const noexcept { return rows_; }

  /// Sums over all commands.
  [[nodiscard]] std::uint64_t total() const noexcept;
  [[nodiscard]] std::uint64_t server_errors() const noexcept;

private:
  std::vector<row> rows_;
  std::vector<row*> by_index_; // indexed by `frame::op::index()`
};

} // namespace caucus
