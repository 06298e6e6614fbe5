// The `--metrics-token-file` token, which grants access only to /metrics.
#pragma once

#include "support/expected.hpp"

#include <filesystem>
#include <mutex>
#include <string>
#include <string_view>

namespace caucus::node {

/// Accepts no token before the first `load`. Thread safe.
class metrics_token {
public:
  /// Trims whitespace around the token, as Prometheus does. On failure, keeps
  /// the previous token.
  expected<void> load(const std::filesystem::path& file);

  [[nodiscard]] bool accepts(std::string_view token) const;

private:
  mutable std::mutex mutex_;
  std::string hash_; // comparing hashes prevents timing attacks
};

} // namespace caucus::node
