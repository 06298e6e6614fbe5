// Fetches the responses to predictable reads before the caller asks for them.
#pragma once

#include "apps/caucus/back_end/node_calls.hpp"

#include <deque>

namespace caucus::cli {

/// Saves round trips for code that sends one read at a time. The caller
/// predicts its commands, in order. A wrong prediction only costs time.
class read_ahead {
public:
  /// Returns the next predicted commands, or none at the end.
  using predictor = std::function<std::vector<json_object>()>;

  /// `node` must outlive this object.
  read_ahead(const node_api& node, predictor predict);
  read_ahead(const read_ahead&) = delete;
  read_ahead(read_ahead&&) = delete;
  read_ahead& operator=(const read_ahead&) = delete;
  read_ahead& operator=(read_ahead&&) = delete;
  ~read_ahead() = default;

  /// Behaves like `node`, except that a response may be older than the call.
  [[nodiscard]] const node_api& api() const { return api_; }

private:
  struct predicted_read {
    std::string command;
    std::string response; // empty: not fetched yet, or failed
  };

  std::string run(const std::string& commands);
  void extend_window();
  void fetch_window();

  const node_api& node_;
  predictor predict_;
  std::deque<predicted_read> window_;
  node_api api_;
};

} // namespace caucus::cli
