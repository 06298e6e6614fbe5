// Prints the progress of a long-running step to stderr.
#pragma once

#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <utility>

namespace caucus::cli {

/// Prints at most one line in each `interval`, and always the last one. Not
/// thread safe.
class progress {
public:
  static constexpr auto interval = std::chrono::seconds{3};

  explicit progress(std::string title) : title_(std::move(title)) {}

  void show(std::uint64_t done, std::uint64_t total) {
    const auto now = std::chrono::steady_clock::now();
    const auto last = done == total && !finished_;
    if (now - shown_ < interval && !last)
      return;
    shown_ = now;
    finished_ = done == total;
    std::cerr << "  " << title_ << ": " << done << " of " << total << '\n';
  }

private:
  std::string title_;
  std::chrono::steady_clock::time_point shown_
    = std::chrono::steady_clock::now();
  bool finished_ = false;
};

} // namespace caucus::cli
