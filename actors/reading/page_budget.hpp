// Decides when a page of a paginated response is full.
#pragma once

#include "model/limits.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace caucus {

/// The remaining capacity of a response page. Measure rows with
/// `net::encoded_size`. The first row always fits, so that pagination always
/// makes progress.
class page_budget {
public:
  /// Uses the default page size limits. Only `sync` has different limits.
  page_budget() = default;

  [[nodiscard]] static page_budget of_sync() noexcept {
    page_budget budget;
    budget.bytes_ = limits::sync_bytes_max;
    budget.messages_ = limits::sync_messages_max;
    return budget;
  }

  /// Reserves capacity. Returns false if the row does not fit.
  bool take(std::size_t bytes, std::size_t messages = 0) noexcept {
    if (!is_empty_ && (messages > messages_ || bytes > bytes_))
      return false;
    is_empty_ = false;
    messages_ -= std::min(messages, messages_);
    bytes_ -= std::min(bytes, bytes_);
    return true;
  }

  /// Counts one edit, deletion, reaction, pin or button click in the page's
  /// range. Returns false if the page must end before that entry.
  bool take_change() noexcept {
    if (changes_ == 0)
      return false;
    --changes_;
    return true;
  }

  [[nodiscard]] std::size_t changes() const noexcept { return changes_; }
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }
  [[nodiscard]] std::size_t messages() const noexcept { return messages_; }

private:
  bool is_empty_ = true;
  std::size_t bytes_ = limits::page_bytes_max;
  std::size_t messages_ = SIZE_MAX;
  std::size_t changes_ = limits::page_changes_max;
};

} // namespace caucus
